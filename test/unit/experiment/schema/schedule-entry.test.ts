import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ACTION_KINDS } from '../../../../pkg/faults/traits.ts';
import { discriminatorValues, schemasAt } from '../../../../pkg/config/schema.ts';
import {
  expectConfigRejected,
  scheduleText,
  type Issue,
} from '../../../support/experiments/config.ts';
import { didYouMean } from '../../../support/texts.ts';

const NODES = ['one', 'minority', 'f', 'all', 'count'];
const FOR_CRASH = ['crash', 'nodes', 'atMs', 'atRound', 'whenDecided'];

/**
 * Entries that are invalid on their own. Each error is reported on line 6, and its path is relative to
 * `faults.schedule`.
 */
const ENTRIES: readonly { name: string; entry: string; want: readonly Issue[] }[] = [
  {
    name: 'suggests the closest fault type for a misspelled one',
    entry: '{fault: puase, nodes: one, atMs: 1}',
    want: [['[0].fault = "puase"', ...ACTION_KINDS, didYouMean('pause')]],
  },
  {
    name: 'lists the valid fault types for an unknown one',
    entry: '{fault: earthquake, nodes: one, atMs: 1}',
    want: [['[0].fault = "earthquake"', ...ACTION_KINDS]],
  },
  {
    name: "rejects a fault type that isn't a string",
    entry: '{fault: 3, nodes: one, atMs: 1}',
    want: [['[0].fault = 3', ...ACTION_KINDS]],
  },
  {
    name: 'rejects a missing fault type',
    entry: '{nodes: one, atMs: 1}',
    want: [['[0].fault', ...ACTION_KINDS]],
  },
  {
    name: "rejects an entry that isn't a mapping",
    entry: 'crash',
    want: [['[0] = "crash"', 'fault']],
  },
  {
    name: 'rejects forMs on a crash',
    entry: '{fault: crash, nodes: one, atMs: 50, forMs: 10}',
    want: [['[0].forMs = 10', ...FOR_CRASH]],
  },
  {
    name: 'reports each field that belongs to a different fault type',
    entry: '{fault: crash, nodes: one, atMs: 50, share: 0.5, ms: 3, direction: in}',
    want: [
      ['[0].share = 0.5', ...FOR_CRASH],
      ['[0].ms = 3', ...FOR_CRASH],
      ['[0].direction = "in"', ...FOR_CRASH],
    ],
  },
  {
    name: 'rejects the "share" field on a pause',
    entry: '{fault: pause, nodes: one, atMs: 50, forMs: 9, share: 0.5}',
    want: [['[0].share = 0.5', 'pause', 'nodes', 'atMs', 'atRound', 'whenDecided', 'forMs']],
  },
  {
    name: 'rejects a delay that sets "share" instead of "ms"',
    entry: '{fault: delay, share: 0.5, atMs: 50}',
    want: [
      ['[0].ms', 0, 86_400_000],
      ['[0].share = 0.5', 'delay', 'ms', 'nodes', 'atMs', 'atRound', 'whenDecided', 'forMs'],
    ],
  },
  {
    name: 'suggests the closest field for a misspelled one',
    entry: '{fault: pause, nodes: one, atMs: 50, formMs: 9}',
    want: [['[0].formMs = 9', didYouMean('forMs')]],
  },
  {
    name: 'lists the valid fields when an unknown field has no close match',
    entry: '{fault: crash, nodes: one, atMs: 50, colour: red}',
    want: [['[0].colour = "red"', 'fault', 'nodes', 'atMs', 'atRound', 'whenDecided']],
  },
  {
    name: 'rejects a loss fault without the "share" field',
    entry: '{fault: loss, atMs: 0, forMs: 1}',
    want: [['[0].share', 0, 1]],
  },
  {
    name: 'rejects a "share" above 1',
    entry: '{fault: reorder, share: 20, atMs: 0}',
    want: [['[0].share = 20', 0, 1]],
  },
  {
    name: 'rejects a partition without the "nodes" field',
    entry: '{fault: partition, atMs: 0, forMs: 1}',
    want: [['[0].nodes', ...NODES]],
  },
  {
    name: 'suggests the closest node selector for a misspelled one',
    entry: '{fault: pause, nodes: minorty, atMs: 0, forMs: 1}',
    want: [['[0].nodes = "minorty"', ...NODES, didYouMean('minority')]],
  },
  {
    name: "suggests brackets for a single node ID that isn't in a list",
    entry: '{fault: pause, nodes: n2, atMs: 0, forMs: 1}',
    want: [['[0].nodes = "n2"', ...NODES, didYouMean('[n2]')]],
  },
  {
    name: 'rejects an empty node list',
    entry: '{fault: pause, nodes: [], atMs: 0, forMs: 1}',
    want: [['[0].nodes = []']],
  },
  {
    name: 'rejects a fractional node count',
    entry: '{fault: pause, nodes: 1.5, atMs: 0, forMs: 1}',
    want: [['[0].nodes = 1.5', ...NODES]],
  },
  {
    name: 'rejects an invalid node ID',
    entry: '{fault: pause, nodes: [n1, 2n], atMs: 0, forMs: 1}',
    want: [['[0].nodes[1] = "2n"']],
  },
  {
    name: 'rejects an unknown direction',
    entry: '{fault: partition, nodes: one, direction: inn, atMs: 0, forMs: 1}',
    want: [['[0].direction = "inn"', 'both', 'in', 'out', didYouMean('in')]],
  },
  {
    name: 'rejects a duration of 0',
    entry: '{fault: pause, nodes: one, atMs: 0, forMs: 0}',
    want: [['[0].forMs = 0', 0, 86_400_000]],
  },
  {
    name: 'rejects a negative start time',
    entry: '{fault: crash, nodes: one, atMs: -1}',
    want: [['[0].atMs = -1', 0, 86_400_000]],
  },
  {
    name: 'rejects an entry with no trigger',
    entry: '{fault: crash, nodes: one}',
    want: [['[0]', 'atMs', 'atRound', 'whenDecided']],
  },
  {
    name: 'rejects an entry with two triggers',
    entry: '{fault: crash, nodes: one, atMs: 1, whenDecided: 1}',
    want: [['[0]', 'atMs', 'atRound', 'whenDecided', 2]],
  },
  {
    name: "rejects a start time that isn't before the largest master.runMs",
    entry: '{fault: crash, nodes: one, atMs: 86400000}',
    want: [['[0].atMs = 86400000', 'master.runMs']],
  },
  {
    name: 'rejects an atRound beyond agreement.maxRounds',
    entry: '{fault: crash, nodes: one, atRound: 201}',
    want: [['[0].atRound = 201', 'agreement.maxRounds', 200]],
  },
  {
    name: 'rejects a whenDecided count above the cluster size',
    entry: '{fault: crash, nodes: one, whenDecided: 8}',
    want: [['[0].whenDecided = 8', 7]],
  },
  {
    name: 'rejects unknown and duplicate nodes',
    entry: '{fault: pause, nodes: [n1, n8, n1], atMs: 0, forMs: 1}',
    want: [['[0].nodes[1] = "n8"', 'n1', 'n7'], ['[0].nodes[2] = "n1"']],
  },
  {
    name: 'rejects a node count above the cluster size',
    entry: '{fault: pause, nodes: 8, atMs: 0, forMs: 1}',
    want: [['[0].nodes = 8', 7]],
  },
  {
    name: 'rejects a partition with all nodes on one side',
    entry: '{fault: partition, nodes: all, atMs: 0, forMs: 1}',
    want: [['[0].nodes = "all"']],
  },
];

describe('the faults.schedule entry schema', () => {
  describe('with an invalid entry', () => {
    for (const { name, entry, want } of ENTRIES) {
      it(name, () => {
        expectConfigRejected(
          scheduleText({ entries: [entry] }),
          want.map(([place, ...facts]) => [`6: faults.schedule${place}`, ...facts]),
        );
      });
    }
  });

  it('covers every fault type that the engines support', () => {
    const kinds = discriminatorValues(schemasAt(['faults', 'schedule', 0, 'fault']));
    // The schema also accepts `split`, which isn't in `ACTION_KINDS` because the engines run it as a `partition`.
    expect(kinds).to.have.members([...ACTION_KINDS, 'split']);
  });
});
