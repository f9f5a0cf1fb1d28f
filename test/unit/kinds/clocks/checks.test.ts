import { describe } from 'mocha';
import type { JsonObject } from '../../../../pkg/core/json.ts';
import { judgeClocks } from '../../../../pkg/kinds/clocks/checks.ts';
import { ClocksHistory } from '../../../../pkg/kinds/clocks/history.ts';
import {
  countsOf,
  crashLine,
  INTERRUPTED,
  plannedAs,
  recordsOf,
  tablesOf,
  type Line,
} from '../../../support/experiments/check-tables.ts';

/**
 * Each run has one round, with an initial clock skew of beta = 8 ms and a delay uncertainty of u = 2 ms. Without drift,
 * an offset estimate or a period may be off by u/2 = 1 ms, and clocks may differ by beta + u/2 = 9 ms. Trace times are
 * rounded, so the failing cases exceed a limit by 0.01 ms to stay clear of rounding error.
 */
const OFFSETS = { n1: 0, n2: 0, n3: 0, n4: 8 };

interface Run {
  /** Overrides the corrections that the rule would apply, which are 0, 0, 0, and -8. */
  readonly by?: Readonly<Record<string, number>>;
  /** Overrides fields in n1's records. Null omits the record. */
  readonly n1?: Readonly<
    Partial<Record<'start' | 'first' | 'adjust' | 'last' | 'counts', JsonObject | null>>
  >;
  readonly drift?: number;
  readonly lines?: readonly Line[];
}

function linesOf(id: string, offset: number, run: Run): Line[] {
  const by = run.by?.[id] ?? -offset;
  const heard = Object.entries(OFFSETS).map(([other, ahead]) => [other, ahead - offset]);
  const reading = (kind: string, value: number, ahead: number, fields = {}): Line => [
    id,
    kind,
    { ...fields, local: value - ahead, value },
    value - ahead,
  ];
  const lines = {
    start: reading('clock', offset, offset),
    first: reading('round', 1008, offset, { round: 0 }),
    adjust: reading('adjust', 1018 + by, offset + by, { round: 0, by, heard }),
    last: reading('round', 2008, offset + by, { round: 1 }),
    counts: countsOf(id, { sent: 3 }),
  };
  const changes: Readonly<Record<string, JsonObject | null>> = id === 'n1' ? { ...run.n1 } : {};
  return Object.entries(lines).flatMap(([name, [, kind, fields, at = 0]]): Line[] =>
    changes[name] === null ? [] : [[id, kind, { ...fields, ...changes[name] }, at]],
  );
}

const table = tablesOf((run: Run) => {
  const plan = plannedAs('clocks', {
    nodes: { count: 4 },
    clocks: { offsetsMs: Object.values(OFFSETS), f: 1, rounds: 1 },
    network: { latencyMs: 2, clockDrift: run.drift ?? 0 },
  });
  const lines = Object.entries(OFFSETS).flatMap(([id, offset]) => linesOf(id, offset, run));
  return ClocksHistory.of(plan, recordsOf([...lines, ...(run.lines ?? [])]));
}, judgeClocks);

const UNFINISHED = { last: null };

/** A run with these values as n1's offset estimates for n1, n2, and so on. */
const estimates = (...all: number[]): Run => ({
  n1: { adjust: { heard: all.map((ms, i) => [`n${i + 1}`, ms]) } },
});

// A run in which n1's clock gains `ms` during the 1008 ms before its first round. The drift bound allows 1.008 ms.
const gains = (ms: number): Run => ({ drift: 0.001, n1: { start: { local: -ms } } });

describe('clock synchronization checks', () => {
  table('agreement', [
    ['pass', 'clocks differ by exactly the skew bound (beta + u/2)', { by: { n4: 1 } }, 9],
    [
      'fail',
      'clocks differ by just over the skew bound (beta + u/2)',
      { by: { n4: 1.01 } },
      'n4',
      9.01,
    ],
    [
      'pass',
      'the node whose clock exceeds the bound crashes',
      { by: { n4: 1.01 }, lines: [crashLine('n4', 3000)] },
    ],
    [
      'fail',
      'clocks exceed the bound only before a correction',
      { n1: { first: { value: 1006.99 } } },
      'n1',
    ],
    ['unknown', 'a round is unfinished', { n1: UNFINISHED }],
  ]);

  table('validity', [
    ['pass', 'the leading clock gains exactly half the delay uncertainty', { by: { n4: 1 } }],
    [
      'fail',
      'the leading clock gains just over half the delay uncertainty',
      { by: { n4: 1.01 } },
      1.01,
    ],
    ['pass', 'the trailing clock loses exactly half the delay uncertainty', { by: { n1: -1 } }],
    [
      'fail',
      'the trailing clock loses just over half the delay uncertainty',
      { by: { n1: -1.01 } },
      1.01,
    ],
    ['unknown', 'a round is unfinished', { n1: UNFINISHED }],
  ]);

  const oneMore: Line = ['n1', 'round', { round: 2, local: 3008, value: 3008 }, 3008];
  table('termination', [
    ['pass', 'every node completes all rounds', {}],
    ['fail', 'a node misses a round', { n1: UNFINISHED }, 'n1'],
    ['fail', 'a node skips a correction', { n1: { adjust: null } }, 'n1'],
    [
      'pass',
      'a node misses a round because it crashed',
      { n1: UNFINISHED, lines: [crashLine('n1', 1500)] },
    ],
    [
      'unknown',
      'a node misses a round in an interrupted run',
      { n1: UNFINISHED, lines: [INTERRUPTED] },
    ],
    [
      'fail',
      'a node starts an extra round, even in an interrupted run',
      { lines: [oneMore, INTERRUPTED] },
    ],
    [
      'unknown',
      'no nodes survive',
      { lines: Object.keys(OFFSETS).map((id) => crashLine(id, 3000)) },
    ],
  ]);

  table('integrity', [
    [
      'pass',
      'an offset estimate is too high by exactly half the delay uncertainty',
      estimates(0, 0, 0, 9),
    ],
    [
      'fail',
      'an offset estimate is too high by just over half the delay uncertainty',
      estimates(0, 0, 0, 9.01),
      'n1',
      'n4',
    ],
    [
      'pass',
      'an offset estimate is too low by exactly half the delay uncertainty',
      estimates(0, 0, 0, 7),
    ],
    [
      'fail',
      'an offset estimate is too low by just over half the delay uncertainty',
      estimates(0, 0, 0, 6.99),
    ],
    ['fail', 'an offset estimate is missing', estimates(0, 0, 0)],
    ['fail', 'a node estimates a nonzero offset for itself', estimates(-0.001, 0, 0, 8)],
    ['fail', 'a correction deviates from the rule', { by: { n1: 0.001 } }],
    ['fail', 'a clock jumps without a correction', { n1: { start: { value: 0.001 } } }],
    ['fail', 'a round starts early', { n1: { last: { local: 2007.999, value: 2007.999 } } }],
    ['fail', 'a correction has the wrong round number', { n1: { adjust: { round: 1 } } }],
    ['unknown', 'the run is interrupted', { lines: [INTERRUPTED] }],
  ]);

  table('fault-budget', [
    ['pass', 'f nodes crash', { lines: [crashLine('n1', 3000)] }],
    ['fail', 'f + 1 nodes crash', { lines: [crashLine('n1', 3000), crashLine('n2', 3000)] }],
  ]);

  table('clock-rates', [
    ['pass', 'a clock runs fast by exactly the drift bound', gains(1.008)],
    ['fail', 'a clock runs fast by just over the drift bound', gains(1.018), 'n1'],
    ['pass', 'a clock runs slow by exactly the drift bound', gains(-1.008)],
    ['fail', 'a clock runs slow by just over the drift bound', gains(-1.018)],
  ]);

  table('messages', [
    ['pass', 'each node sends n - 1 messages per round', {}, 3],
    ['fail', 'a node sends one message too few', { n1: { counts: { sent: 2 } } }],
    ['fail', 'a node sends one message too many', { n1: { counts: { sent: 4 } } }],
    [
      'pass',
      'an extra message is an injected duplicate',
      { n1: { counts: { sent: 4, duplicatedByFault: 1 } } },
    ],
    [
      'unknown',
      'the run is interrupted before a node reports its message counts',
      { n1: { counts: null }, lines: [INTERRUPTED] },
    ],
  ]);
});
