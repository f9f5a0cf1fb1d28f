import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  configErrorLines,
  expectConfigRejected,
  type Issue,
} from '../../../../support/experiments/config.ts';

/** Builds a seven-node experiment file whose `faults` section is on line 4. */
function text(agreement: string, faults: string): string {
  return `experiment: agreement
nodes: {count: 7, inputs: {uniform: {min: 0, max: 1}}}
agreement: {${agreement}}
faults: {${faults}}
`;
}

const ASYNC = 'model: async-byzantine, f: 1';
const SYNC = 'model: sync-byzantine, f: 2';
const CRASH = 'model: sync-crash, f: 3';
const MIXED = 'model: sync-mixed, f: 2';
const WITNESS = 'model: async-witness, rule: midpoint, f: 2';

/** Every expected error is on line 4, and its path is relative to `faults`. */
const REFUSED: readonly (readonly [
  name: string,
  agreement: string,
  faults: string,
  want: Issue,
])[] = [
  [
    'the "forged-sender" strategy in a model whose messages don\'t name their origin',
    ASYNC,
    'liars: {nodes: 1, strategy: forged-sender}',
    ['liars.strategy = "forged-sender"', 'async-byzantine'],
  ],
  [
    'the "broadcast-split" strategy in a model without reliable broadcast',
    SYNC,
    'liars: {nodes: 1, strategy: broadcast-split}',
    ['liars.strategy = "broadcast-split"', 'sync-byzantine'],
  ],
  [
    'the "witness-lies" strategy in a model without witness reports',
    SYNC,
    'liars: {nodes: 1, strategy: witness-lies}',
    ['liars.strategy = "witness-lies"', 'sync-byzantine'],
  ],
  [
    'the "premature-halt" strategy in a model without halt messages',
    WITNESS,
    'liars: {nodes: 1, strategy: premature-halt}',
    ['liars.strategy = "premature-halt"', 'async-witness'],
  ],
  [
    'the "withhold-and-split" strategy in a synchronous model',
    SYNC,
    'liars: {nodes: 1, strategy: withhold-and-split}',
    ['liars.strategy = "withhold-and-split"', 'sync-byzantine', 'split-brain'],
  ],
  ...['omit', 'own-side', 'malformed'].map(
    (strategy) =>
      [
        `the "${strategy}" strategy in sync-mixed, which counts faults by type`,
        MIXED,
        `liars: {nodes: 1, strategy: ${strategy}}`,
        [`liars.strategy = "${strategy}"`, 'sync-mixed', 'silent'],
      ] as const,
  ),
  [
    'a scheduled crash in sync-mixed, which counts faults by type',
    MIXED,
    'schedule: [{fault: crash, nodes: [n6], atMs: 0}]',
    ['schedule', 'crashes', 'sync-mixed', 'faults.liars', 'silent'],
  ],
  [
    'lastRound for a strategy that never goes silent',
    SYNC,
    'liars: {nodes: 1, lastRound: 3}',
    ['liars.lastRound = 3', 'split-brain', 'silent-after'],
  ],
  [
    'a scheduler in a synchronous model',
    CRASH,
    'scheduler: {strategy: slow-side}',
    ['scheduler.strategy = "slow-side"', 'sync-crash'],
  ],
  [
    'the "core-split" scheduler in a model without witness reports',
    'f: 1',
    'scheduler: {strategy: core-split}',
    ['scheduler.strategy = "core-split"', 'async-crash', 'slow-side'],
  ],
  [
    'a scheduler other than "withhold" combined with the "withhold-and-split" strategy',
    ASYNC,
    'liars: {nodes: 1, strategy: withhold-and-split}, scheduler: {strategy: slow-node, node: n1}',
    ['scheduler.strategy = "slow-node"', 'withhold-and-split', 'withhold'],
  ],
  [
    'a scheduler combined with "strategy: own-side"',
    ASYNC,
    'liars: {nodes: 1, strategy: own-side}, scheduler: {strategy: slow-side}',
    ['scheduler.strategy = "slow-side"', 'own-side'],
  ],
  [
    'the "slow-node" scheduler without a target node',
    'f: 1',
    'scheduler: {strategy: slow-node}',
    ['scheduler.node', 'slow-node'],
  ],
  [
    'the "slow-node" scheduler with an unknown target node',
    'f: 1',
    'scheduler: {strategy: slow-node, node: n8}',
    ['scheduler.node = "n8"', 'n1', 'n7'],
  ],
  [
    'a target node for the "slow-side" scheduler',
    'f: 1',
    'scheduler: {strategy: slow-side, node: n1}',
    ['scheduler.node = "n1"', 'slow-side'],
  ],
  [
    'highSide when no strategy uses it',
    ASYNC,
    'liars: {nodes: 1, strategy: extreme}, highSide: 2',
    ['highSide = 2'],
  ],
  [
    'a highSide that leaves the low side empty',
    ASYNC,
    'liars: {nodes: 1}, highSide: 6',
    ['highSide = 6', 6],
  ],
  [
    'crash.ladder in a model other than sync-crash',
    'f: 1',
    'crash: {ladder: [1]}',
    ['crash.ladder = [1]', 'async-crash'],
  ],
  [
    'crash.ladder combined with random crashes',
    CRASH,
    'crash: {ladder: [1], probability: 0.1}',
    ['crash.probability = 0.1', 'ladder'],
  ],
  [
    'a crash.ladder that leaves no survivors',
    CRASH,
    'crash: {ladder: [7]}, allowOverBudget: true',
    ['crash.ladder = [7]', 7],
  ],
  [
    'a crash.ladder that exceeds the fault budget',
    CRASH,
    'crash: {ladder: [2, 2]}',
    ['crash', 4, 'agreement.f', 3, 'faults.allowOverBudget'],
  ],
];

describe('adversary validation', () => {
  for (const [name, agreement, faults, [place, ...facts]] of REFUSED) {
    it(`rejects ${name}`, () => {
      expectConfigRejected(text(agreement, faults), [[`4: faults.${place}`, ...facts]]);
    });
  }

  const accepted: readonly (readonly [string, string])[] = [
    [ASYNC, 'liars: {nodes: 1, strategy: withhold-and-split}, highSide: 4'],
    [
      ASYNC,
      'liars: {nodes: 1, strategy: withhold-and-split}, scheduler: {strategy: withhold, holdMs: 30}',
    ],
    [ASYNC, 'liars: {nodes: 1, strategy: silent-after, lastRound: 0}'],
    [WITNESS, 'liars: {nodes: 2, strategy: forged-sender}'],
    ['f: 2', 'scheduler: {strategy: slow-side}, highSide: 6'],
    [WITNESS, 'scheduler: {strategy: core-split}, highSide: 4'],
    ['f: 1', 'scheduler: {strategy: slow-node, node: n4}'],
    [CRASH, 'crash: {ladder: [1, 0, 2]}'],
    // This ladder exceeds the fault budget, but it's accepted because an explicit crash plan overrides `crash.ladder`.
    [CRASH, 'crash: {ladder: [2, 2]}, plan: []'],
  ];
  for (const [agreement, faults] of accepted) {
    it(`accepts the fault settings "${faults}" with "${agreement}"`, () => {
      expect(configErrorLines(text(agreement, faults))).to.deep.equal([]);
    });
  }
});
