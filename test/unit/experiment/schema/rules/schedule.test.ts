import { expect } from 'chai';
import { describe, it } from 'mocha';
import { outsideModel } from '../../../../../pkg/kinds/agreement/rules/registry.ts';
import {
  agreementConfig,
  complaints,
  expectRefused,
  scheduleText,
  type Issue,
  type ScheduleText,
} from '../../../../support/experiments/config.ts';
import { expectTold } from '../../../../support/facts.ts';

/** What runs it anyway. */
const OR_LABEL = 'agreement.outsideModel';

interface Case extends ScheduleText {
  readonly name: string;
}

/** Entries that do not go together with each other or with the rest of the experiment. */
const TOGETHER: readonly (Case & { readonly want: readonly Issue[] })[] = [
  {
    name: 'a minority of two nodes',
    nodes: 2,
    agreement: 'f: 0',
    entries: ['{fault: partition, nodes: minority, atMs: 0, forMs: 1}'],
    want: [['6: faults.schedule[0].nodes = "minority"']],
  },
  {
    name: 'more honest nodes than there are beside the liars',
    agreement: 'model: sync-byzantine, f: 2',
    entries: ['{fault: duplicate, share: 0.5, nodes: 6, whenDecided: 6}'],
    more: '  liars: {nodes: 2}',
    want: [
      ['6: faults.schedule[0].whenDecided = 6', 5],
      ['6: faults.schedule[0].nodes = 6', 5],
    ],
  },
  {
    name: 'a node that is to die and fails in another way already',
    agreement: 'model: sync-byzantine, f: 2',
    entries: [
      '{fault: crash, nodes: [n1, n7], atMs: 0}',
      '{fault: crash, nodes: [n2, n1], atMs: 9}',
    ],
    more: `  liars: {nodes: 1}
  plan: [{node: n2, afterSends: 3}]
  allowOverBudget: true`,
    want: [
      ['6: faults.schedule[0].nodes[1] = "n7"', 'faults.plan'],
      ['7: faults.schedule[1].nodes[0] = "n2"', 'faults.plan'],
    ],
  },
  {
    name: 'more crashes than nodes that are left',
    entries: ['{fault: crash, nodes: 4, atMs: 0}', '{fault: crash, nodes: minority, atMs: 9}'],
    more: '  plan: [{node: n2, afterSends: 3}]\n  allowOverBudget: true',
    want: [['7: faults.schedule[1].nodes = "minority"', 3, 2]],
  },
  {
    name: 'more crashes than the budget, drawn and named ones',
    entries: ['{fault: crash, nodes: f, atMs: 0}', '{fault: crash, nodes: [n3], atRound: 2}'],
    want: [['5: faults.schedule', 3, 'agreement.f', 2, 'faults.allowOverBudget']],
  },
  {
    name: 'a crash beyond those planned',
    entries: ['{fault: crash, nodes: one, atMs: 0}'],
    more: '  plan: [{node: n1, afterSends: 1}, {node: n2, afterSends: 1}]',
    want: [['5: faults.schedule', 3, 'agreement.f', 2, 'faults.allowOverBudget']],
  },
  {
    name: 'what is never healed in an asynchronous model, beyond f',
    entries: [
      '{fault: pause, nodes: [n1], atMs: 0}',
      '{fault: partition, nodes: [n1, n2], direction: in, atMs: 0}',
      '{fault: loss, share: 0.1, nodes: one, atMs: 0}',
      '{fault: loss, share: 0, atMs: 0}',
      '{fault: delay, ms: 10, atMs: 0}',
    ],
    want: [
      ['6: faults.schedule[0]', 'pause', 3, 'agreement.f', 2, 'forMs', OR_LABEL],
      ['7: faults.schedule[1]', 'partition', 3, 'agreement.f', 2, 'forMs', OR_LABEL],
      ['8: faults.schedule[2]', 'loss', 3, 'agreement.f', 2, 'forMs', 'network.loss', OR_LABEL],
    ],
  },
  {
    name: 'what is never healed besides crashes',
    entries: ['{fault: pause, nodes: one, atMs: 0}', '{fault: crash, nodes: one, atMs: 0}'],
    more: '  plan: [{node: n4, afterSends: 3}]',
    want: [['6: faults.schedule[0]', 'pause', 3, 'agreement.f', 2, 'forMs', OR_LABEL]],
  },
  {
    name: 'what a synchronous model does not tolerate, healed or not',
    agreement: 'model: sync-crash, f: 2',
    entries: [
      '{fault: pause, nodes: one, atMs: 0, forMs: 1}',
      '{fault: partition, nodes: one, atMs: 0, forMs: 1}',
      '{fault: loss, share: 0.1, atMs: 0, forMs: 1}',
    ],
    want: [
      ['6: faults.schedule[0]', 'sync-crash', 'pause', OR_LABEL],
      ['7: faults.schedule[1]', 'sync-crash', 'partition', OR_LABEL],
      ['8: faults.schedule[2]', 'sync-crash', 'loss', OR_LABEL],
    ],
  },
  {
    name: 'delays and reordering that together outlast synchronous rounds',
    agreement: 'model: sync-crash, f: 2',
    // 10 + 50 + 20 ms at once; the second delay comes when the first is over.
    entries: [
      '{fault: delay, ms: 50, atMs: 0, forMs: 100}',
      '{fault: delay, ms: 40, atMs: 100}',
      '{fault: reorder, share: 0.1, atRound: 3, forMs: 1}',
    ],
    more: 'network: {delayMs: {min: 0, max: 10}, roundMs: 239}',
    want: [['9: network.roundMs = 239', 'sync-crash', 'faults.schedule', 80, 240, OR_LABEL]],
  },
];

const ACCEPTED: readonly Case[] = [
  {
    name: 'every kind, trigger and choice of nodes',
    entries: [
      '{fault: crash, nodes: one, atMs: 50}',
      '{fault: pause, nodes: [n2], atRound: 2, forMs: 300}',
      '{fault: partition, nodes: minority, direction: both, atMs: 20, forMs: 200}',
      '{fault: loss, share: 0.2, nodes: all, atMs: 0, forMs: 500}',
      '{fault: delay, ms: 50, nodes: f, whenDecided: 2, forMs: 100}',
      '{fault: duplicate, share: 0.3, atMs: 0}',
      '{fault: reorder, share: 0.3, nodes: 3, atMs: 0}',
    ],
  },
  { name: 'an empty schedule', entries: [], more: '    []' },
  {
    name: 'a pause and a partition that are never healed, of at most f nodes',
    entries: [
      '{fault: pause, nodes: [n1], atMs: 0}',
      '{fault: partition, nodes: [n1, n2], atMs: 0}',
    ],
  },
  {
    name: 'crashes up to the budget',
    agreement: 'model: sync-byzantine, f: 2',
    entries: ['{fault: crash, nodes: one, atMs: 0}'],
    more: '  liars: {nodes: 1}',
  },
  {
    name: 'crashes over the budget, when it is asked for',
    entries: ['{fault: crash, nodes: all, atMs: 0}'],
    more: '  allowOverBudget: true',
  },
  {
    name: 'a pause of a node that lies',
    agreement: 'model: async-byzantine, f: 1',
    entries: ['{fault: pause, nodes: [n7], atMs: 0}'],
    more: '  liars: {nodes: 1}',
  },
  {
    name: 'duplicates, and delays within synchronous rounds',
    agreement: 'model: sync-crash, f: 2',
    entries: [
      '{fault: duplicate, share: 1, atMs: 0}',
      '{fault: delay, ms: 70, atMs: 0}',
      '{fault: reorder, share: 0, atMs: 0}',
    ],
    more: 'network: {delayMs: {min: 0, max: 10}, roundMs: 240}',
  },
];

describe('the rules on faults.schedule', () => {
  describe('refuse', () => {
    for (const { want, ...given } of TOGETHER) {
      it(given.name, () => expectRefused(scheduleText(given), want));
    }
  });

  describe('accept', () => {
    for (const given of ACCEPTED) {
      it(given.name, () => expect(complaints(scheduleText(given))).to.deep.equal([]));
    }
  });

  it('see the defaults: all links, both ways', () => {
    const entries = [
      '{fault: loss, share: 0.1, atMs: 0, forMs: 1}',
      '{fault: partition, nodes: one, atMs: 0, forMs: 1}',
    ];
    const { faults } = agreementConfig({ file: 'x.yaml', text: scheduleText({ entries }) });
    expect(faults.schedule).to.deep.equal([
      { fault: 'loss', share: 0.1, nodes: 'all', atMs: 0, forMs: 1 },
      { fault: 'partition', nodes: 'one', direction: 'both', atMs: 0, forMs: 1 },
    ]);
  });

  it('give the label when they are broken on request', () => {
    const labelled = scheduleText({
      agreement: 'f: 0, outsideModel: label',
      entries: ['{fault: pause, nodes: one, atMs: 0}'],
    });
    const label = outsideModel(agreementConfig({ file: 'x.yaml', text: labelled }));
    expectTold(label ?? '', 'faults.schedule[0]', 'pause', 1, 'agreement.f', 0);
  });
});
