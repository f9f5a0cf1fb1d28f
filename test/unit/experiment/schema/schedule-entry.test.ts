import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ACTION_KINDS } from '../../../../pkg/faults/schedule.ts';
import { discriminatorValues, schemasAt } from '../../../../pkg/config/schema.ts';
import { expectRefused, scheduleText, type Issue } from '../../../support/experiments/config.ts';
import { didYouMean } from '../../../support/texts.ts';

const NODES = ['one', 'minority', 'f', 'all', 'count'];
const FOR_CRASH = ['crash', 'nodes', 'atMs', 'atRound', 'whenDecided'];

/** An entry that is wrong by itself, and what is said about it at line 6, below `faults.schedule`. */
const ENTRIES: readonly { name: string; entry: string; want: readonly Issue[] }[] = [
  {
    name: 'a kind that is misspelled',
    entry: '{fault: puase, nodes: one, atMs: 1}',
    want: [['[0].fault = "puase"', ...ACTION_KINDS, didYouMean('pause')]],
  },
  {
    name: 'a kind that resembles none',
    entry: '{fault: earthquake, nodes: one, atMs: 1}',
    want: [['[0].fault = "earthquake"', ...ACTION_KINDS]],
  },
  {
    name: 'a kind that is no text',
    entry: '{fault: 3, nodes: one, atMs: 1}',
    want: [['[0].fault = 3', ...ACTION_KINDS]],
  },
  { name: 'no kind', entry: '{nodes: one, atMs: 1}', want: [['[0].fault', ...ACTION_KINDS]] },
  {
    name: 'an entry that is no mapping',
    entry: 'crash',
    want: [['[0] = "crash"', 'fault']],
  },
  {
    name: 'a crash that is healed',
    entry: '{fault: crash, nodes: one, atMs: 50, forMs: 10}',
    want: [['[0].forMs = 10', ...FOR_CRASH]],
  },
  {
    name: 'fields of another kind, each',
    entry: '{fault: crash, nodes: one, atMs: 50, share: 0.5, ms: 3, direction: in}',
    want: [
      ['[0].share = 0.5', ...FOR_CRASH],
      ['[0].ms = 3', ...FOR_CRASH],
      ['[0].direction = "in"', ...FOR_CRASH],
    ],
  },
  {
    name: 'a share of a pause',
    entry: '{fault: pause, nodes: one, atMs: 50, forMs: 9, share: 0.5}',
    want: [['[0].share = 0.5', 'pause', 'nodes', 'atMs', 'atRound', 'whenDecided', 'forMs']],
  },
  {
    name: 'a delay by a share',
    entry: '{fault: delay, share: 0.5, atMs: 50}',
    want: [
      ['[0].ms', 0, 86_400_000],
      ['[0].share = 0.5', 'delay', 'ms', 'nodes', 'atMs', 'atRound', 'whenDecided', 'forMs'],
    ],
  },
  {
    name: 'a field that is misspelled, within its kind',
    entry: '{fault: pause, nodes: one, atMs: 50, formMs: 9}',
    want: [['[0].formMs = 9', didYouMean('forMs')]],
  },
  {
    name: 'a field that resembles nothing',
    entry: '{fault: crash, nodes: one, atMs: 50, colour: red}',
    want: [['[0].colour = "red"', 'fault', 'nodes', 'atMs', 'atRound', 'whenDecided']],
  },
  {
    name: 'a share that is missing',
    entry: '{fault: loss, atMs: 0, forMs: 1}',
    want: [['[0].share', 0, 1]],
  },
  {
    name: 'a share above 1',
    entry: '{fault: reorder, share: 20, atMs: 0}',
    want: [['[0].share = 20', 0, 1]],
  },
  {
    name: 'no nodes where there is no default',
    entry: '{fault: partition, atMs: 0, forMs: 1}',
    want: [['[0].nodes', ...NODES]],
  },
  {
    name: 'a choice of nodes that is misspelled',
    entry: '{fault: pause, nodes: minorty, atMs: 0, forMs: 1}',
    want: [['[0].nodes = "minorty"', ...NODES, didYouMean('minority')]],
  },
  {
    name: 'one node without the brackets of a list',
    entry: '{fault: pause, nodes: n2, atMs: 0, forMs: 1}',
    want: [['[0].nodes = "n2"', ...NODES, didYouMean('[n2]')]],
  },
  {
    name: 'a list of no nodes',
    entry: '{fault: pause, nodes: [], atMs: 0, forMs: 1}',
    want: [['[0].nodes = []']],
  },
  {
    name: 'a number of nodes with a fraction',
    entry: '{fault: pause, nodes: 1.5, atMs: 0, forMs: 1}',
    want: [['[0].nodes = 1.5', ...NODES]],
  },
  {
    name: 'a name that no node can have',
    entry: '{fault: pause, nodes: [n1, 2n], atMs: 0, forMs: 1}',
    want: [['[0].nodes[1] = "2n"']],
  },
  {
    name: 'a direction that is none',
    entry: '{fault: partition, nodes: one, direction: inn, atMs: 0, forMs: 1}',
    want: [['[0].direction = "inn"', 'both', 'in', 'out', didYouMean('in')]],
  },
  {
    name: 'a fault that lasts no time',
    entry: '{fault: pause, nodes: one, atMs: 0, forMs: 0}',
    want: [['[0].forMs = 0', 0, 86_400_000]],
  },
  {
    name: 'a time before the run',
    entry: '{fault: crash, nodes: one, atMs: -1}',
    want: [['[0].atMs = -1', 0, 86_400_000]],
  },
  {
    name: 'no trigger',
    entry: '{fault: crash, nodes: one}',
    want: [['[0]', 'atMs', 'atRound', 'whenDecided']],
  },
  {
    name: 'two triggers',
    entry: '{fault: crash, nodes: one, atMs: 1, whenDecided: 1}',
    want: [['[0]', 'atMs', 'atRound', 'whenDecided', 2]],
  },
  {
    name: 'a time after the run',
    entry: '{fault: crash, nodes: one, atMs: 120000}',
    want: [['[0].atMs = 120000', 'master.runMs']],
  },
  {
    name: 'a round that nobody reaches',
    entry: '{fault: crash, nodes: one, atRound: 201}',
    want: [['[0].atRound = 201', 'agreement.maxRounds', 200]],
  },
  {
    name: 'more decisions than nodes',
    entry: '{fault: crash, nodes: one, whenDecided: 8}',
    want: [['[0].whenDecided = 8', 7]],
  },
  {
    name: 'nodes that do not exist, or stand twice',
    entry: '{fault: pause, nodes: [n1, n8, n1], atMs: 0, forMs: 1}',
    want: [['[0].nodes[1] = "n8"', 'n1', 'n7'], ['[0].nodes[2] = "n1"']],
  },
  {
    name: 'more nodes than there are',
    entry: '{fault: pause, nodes: 8, atMs: 0, forMs: 1}',
    want: [['[0].nodes = 8', 7]],
  },
  {
    name: 'a partition of all nodes',
    entry: '{fault: partition, nodes: all, atMs: 0, forMs: 1}',
    want: [['[0].nodes = "all"']],
  },
];

describe('an entry of faults.schedule', () => {
  describe('is refused for', () => {
    for (const { name, entry, want } of ENTRIES) {
      it(name, () => {
        expectRefused(
          scheduleText({ entries: [entry] }),
          want.map(([place, ...facts]) => [`6: faults.schedule${place}`, ...facts]),
        );
      });
    }
  });

  it('may be every fault that the engines can do', () => {
    const kinds = discriminatorValues(schemasAt(['faults', 'schedule', 0, 'fault']));
    // The engines run a split as a partition.
    expect(kinds).to.have.members([...ACTION_KINDS, 'split']);
  });
});
