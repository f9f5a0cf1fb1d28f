import { expect } from 'chai';
import { describe, it } from 'mocha';
import { outsideModel } from '../../../../../pkg/kinds/agreement/rules/registry.ts';
import {
  agreementConfig,
  configErrorLines,
  expectConfigRejected,
  scheduleText,
  type Issue,
  type ScheduleText,
} from '../../../../support/experiments/config.ts';
import { expectMentions } from '../../../../support/facts.ts';

/** The setting that errors suggest for running outside the fault model. */
const OR_LABEL = 'agreement.outsideModel';

interface Case extends ScheduleText {
  readonly name: string;
}

/** Schedule entries that conflict with each other or with the rest of the experiment. */
const TOGETHER: readonly (Case & { readonly want: readonly Issue[] })[] = [
  {
    name: 'rejects "nodes: minority" in a two-node cluster',
    nodes: 2,
    agreement: 'f: 0',
    entries: ['{fault: partition, nodes: minority, atMs: 0, forMs: 1}'],
    want: [['6: faults.schedule[0].nodes = "minority"']],
  },
  {
    name: 'rejects "nodes" and "whenDecided" counts that exceed the number of honest nodes',
    agreement: 'model: sync-byzantine, f: 2',
    entries: ['{fault: duplicate, share: 0.5, nodes: 6, whenDecided: 6}'],
    more: '  liars: {nodes: 2}',
    want: [
      ['6: faults.schedule[0].whenDecided = 6', 5],
      ['6: faults.schedule[0].nodes = 6', 5],
    ],
  },
  {
    name: "rejects crashing a node that's Byzantine or already has a planned crash",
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
    name: 'rejects more crashes than there are nodes left',
    entries: ['{fault: crash, nodes: 4, atMs: 0}', '{fault: crash, nodes: minority, atMs: 9}'],
    more: '  plan: [{node: n2, afterSends: 3}]\n  allowOverBudget: true',
    want: [['7: faults.schedule[1].nodes = "minority"', 3, 2]],
  },
  {
    name: 'rejects random and named crashes that together exceed the fault budget',
    entries: ['{fault: crash, nodes: f, atMs: 0}', '{fault: crash, nodes: [n3], atRound: 2}'],
    want: [['5: faults.schedule', 3, 'agreement.f', 2, 'faults.allowOverBudget']],
  },
  {
    name: 'rejects a crash when faults.plan already uses the whole fault budget',
    entries: ['{fault: crash, nodes: one, atMs: 0}'],
    more: '  plan: [{node: n1, afterSends: 1}, {node: n2, afterSends: 1}]',
    want: [['5: faults.schedule', 3, 'agreement.f', 2, 'faults.allowOverBudget']],
  },
  {
    name: 'rejects permanent faults on more than f nodes in an asynchronous model',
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
    name: 'rejects a permanent pause when crashes already use the whole fault budget',
    entries: ['{fault: pause, nodes: one, atMs: 0}', '{fault: crash, nodes: one, atMs: 0}'],
    more: '  plan: [{node: n4, afterSends: 3}]',
    want: [['6: faults.schedule[0]', 'pause', 3, 'agreement.f', 2, 'forMs', OR_LABEL]],
  },
  {
    name: 'rejects even temporary pauses, partitions, and loss in a synchronous model',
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
    name: 'rejects delays and reordering that together are too long for synchronous rounds',
    agreement: 'model: sync-crash, f: 2',
    // The worst-case delay is 10 ms (network) + 50 ms (delay fault) + 20 ms (reordering). The 40 ms delay doesn't add
    // to it, because it starts when the 50 ms delay ends.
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
    name: 'accepts a mix of fault types, triggers, and node selectors',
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
  { name: 'accepts an empty schedule', entries: [], more: '    []' },
  {
    name: 'accepts a permanent pause and partition that affect at most f nodes',
    entries: [
      '{fault: pause, nodes: [n1], atMs: 0}',
      '{fault: partition, nodes: [n1, n2], atMs: 0}',
    ],
  },
  {
    name: 'accepts crashes up to the fault budget',
    agreement: 'model: sync-byzantine, f: 2',
    entries: ['{fault: crash, nodes: one, atMs: 0}'],
    more: '  liars: {nodes: 1}',
  },
  {
    name: 'accepts crashes beyond the fault budget with allowOverBudget',
    entries: ['{fault: crash, nodes: all, atMs: 0}'],
    more: '  allowOverBudget: true',
  },
  {
    name: 'accepts pausing a Byzantine node',
    agreement: 'model: async-byzantine, f: 1',
    entries: ['{fault: pause, nodes: [n7], atMs: 0}'],
    more: '  liars: {nodes: 1}',
  },
  {
    name: 'accepts duplication, and delays that fit within synchronous rounds',
    agreement: 'model: sync-crash, f: 2',
    entries: [
      '{fault: duplicate, share: 1, atMs: 0}',
      '{fault: delay, ms: 70, atMs: 0}',
      '{fault: reorder, share: 0, atMs: 0}',
    ],
    more: 'network: {delayMs: {min: 0, max: 10}, roundMs: 240}',
  },
];

describe('faults.schedule validation', () => {
  describe('with conflicting entries', () => {
    for (const { want, ...given } of TOGETHER) {
      it(given.name, () => expectConfigRejected(scheduleText(given), want));
    }
  });

  describe('with compatible entries', () => {
    for (const given of ACCEPTED) {
      it(given.name, () => expect(configErrorLines(scheduleText(given))).to.deep.equal([]));
    }
  });

  it('defaults to all nodes for loss, and to both directions for a partition', () => {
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

  it('accepts and flags a schedule that violates the fault model when "outsideModel: label" is set', () => {
    const labelled = scheduleText({
      agreement: 'f: 0, outsideModel: label',
      entries: ['{fault: pause, nodes: one, atMs: 0}'],
    });
    const label = outsideModel(agreementConfig({ file: 'x.yaml', text: labelled }));
    expectMentions(label ?? '', 'faults.schedule[0]', 'pause', 1, 'agreement.f', 0);
  });
});
