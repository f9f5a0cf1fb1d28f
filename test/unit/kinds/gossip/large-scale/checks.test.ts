import { describe } from 'mocha';
import type { JsonObject } from '../../../../../pkg/core/json.ts';
import { judgeLargeScale } from '../../../../../pkg/kinds/gossip/large-scale/checks.ts';
import { LargeScaleHistory } from '../../../../../pkg/kinds/gossip/large-scale/history.ts';
import {
  INTERRUPTED,
  plannedAs,
  recordsOf,
  tablesOf,
  type Line,
} from '../../../../support/experiments/check-tables.ts';

interface Run {
  readonly fields: object;
  readonly lines: readonly Line[];
}

const table = tablesOf(({ fields, lines }: Run) => {
  const plan = plannedAs('gossip', { nodes: { count: 2001 }, ...fields });
  return LargeScaleHistory.of(plan, recordsOf(lines));
}, judgeLargeScale);

const spreads = (gossip: object, ...lines: Line[]): Run => ({ fields: { gossip }, lines });
const spec = (...lines: Line[]): Run => spreads({ mode: 'spec', fanOut: 3 }, ...lines);
const step = (fields: JsonObject, at = 0): Line => [
  'master',
  'spread',
  { id: 'n1:1', telling: 0, lacking: 2000, heard: 0, ...fields },
  at,
];
const OTHER_RUMOR = step({ id: 'n2:1' });
const traffic = (fields: JsonObject): Line => [
  'master',
  'traffic',
  { sent: 7, received: 4, droppedByFault: 2, lostToCrash: 1, byKind: {}, ...fields },
];

/** 2048 nodes with inputs from 0 to 1, whose variance is 1/16. They may end 1/8 from the mean. */
function averages(held: JsonObject, { cycles = 31, loss = 0, living = 2048 } = {}): Run {
  const sums = {
    mass: 1024,
    weight: 2048,
    weightMin: 1,
    inputs: 1024,
    magnitude: 1024,
    largest: 1,
    off: 0,
  };
  return {
    fields: {
      nodes: { count: 2048, inputs: { uniform: { min: 0, max: 1 } } },
      averaging: { cycles, tolerance: 1 / 8 },
      network: { loss },
    },
    lines: [
      ['master', 'averages', { cycle: 0, mean: 0.5, variance: 1 / 16, least: 0, most: 1 }],
      ['master', 'killed', { nodes: 2048 - living, living }],
      ['master', 'held', { ...sums, nodes: living, quantiles: [[1, 0.5]], ...held }],
    ],
  };
}

// 30 messages miss m of 2000 nodes with a probability of at most (1 - m/2000)^30. Counted four times, for both
// sides of the step and of the sum, this falls below 1e-6 from m = 796 on, and below half of it from m = 823 on.
const misses = (lacking: number): Line => step({ telling: 10, lacking });

const known = (twice: number): Line[] => [
  step({}),
  ['master', 'known', { id: 'n1:1', missed: 0, twice }],
];

const between = (...ends: number[]): JsonObject => ({
  quantiles: ends.map((value, share) => [share, value]),
});

describe('the checks of a crowd', () => {
  const stalls = (at: number, stop: unknown = 'never'): Run =>
    spreads({ mode: 'push', roundsMax: 10, stop }, step({ telling: 1000, lacking: 1001 }, at));
  // Freedman's bound for a variance of 1 is 4 exp(-x^2 / (2 + 2x/3)): 1e-6 at x = 12.56, and half of it at 13.04.
  const onRing = (expected: number, heard: number, ...more: Line[]): Run =>
    spreads(
      { mode: 'push', topology: 'ring' },
      step({}),
      step({ expected, heard, variance: 1 }),
      ...more,
    );
  table('coverage', [
    ['pass', 'a step is just likely enough', spec(misses(795))],
    ['fail', 'just too unlikely', spec(misses(796)), 'n1:1'],
    ['pass', 'just likely enough for one of two rumors', spec(misses(822), OTHER_RUMOR)],
    ['fail', 'just too unlikely for that', spec(misses(823), OTHER_RUMOR)],
    ['fail', 'nobody hears half of the nodes push', stalls(949)],
    ['pass', 'they may have stopped by then', stalls(950)],
    ['pass', 'they may have lost interest', stalls(0, { counter: 2 })],
    ['pass', 'on a graph, just few enough are missed', onRing(12.5, 0)],
    ['fail', 'just too many are missed', onRing(12.6, 0)],
    ['fail', 'just too many hear it', onRing(0.4, 13)],
    ['pass', 'few enough for one of two rumors', onRing(13, 0, OTHER_RUMOR)],
    ['unknown', 'no rumor', spec()],
    ['unknown', 'no rumor on a graph', spreads({ mode: 'push', topology: 'ring' })],
    ['unknown', 'cut short', spec(misses(1), INTERRUPTED)],
  ]);

  table('exactly-once', [
    ['pass', 'no delivery is repeated', spec(...known(0), traffic({ unknownRumors: 0 }))],
    ['fail', 'one is', spec(...known(1)), 'n1:1'],
    ['fail', 'one is of a rumor that nobody began', spec(traffic({ unknownRumors: 1 }))],
    ['unknown', 'cut short', spec(...known(0), INTERRUPTED)],
  ]);

  // The start and 31 cycles round 16 times each, which may change an amount by 2^-43 of its size.
  const [most, more] = [2 ** -43, 1.01 * 2 ** -43];
  const rounded = { mass: 1024 * (1 + most), weight: 2048 * (1 - most), off: most };
  table('mass', [
    ['pass', 'all is off by what rounding explains', averages(rounded)],
    ['fail', 'the sum is just higher', averages({ mass: 1024 * (1 + more) })],
    ['fail', 'the sum is just lower', averages({ mass: 1024 * (1 - more) })],
    ['fail', 'the weight is just lower', averages({ weight: 2048 * (1 - more) })],
    ['fail', 'the balance of a node is, even with losses', averages({ off: more }, { loss: 0.01 })],
    ['pass', 'lost messages took mass along', averages({ mass: 1023 }, { loss: 0.01 })],
    ['pass', 'one dead node did', averages({ mass: 1023 }, { living: 2047 })],
    ['unknown', 'one node has not finished', averages({ mass: 1023, nodes: 2047 })],
    ['unknown', 'none has', averages({ nodes: 0 })],
  ]);

  // The squares add up to 8192 times that of the tolerance. 0.303^cycles x 8192 is below 1e-4 from 16 cycles on.
  const FAR = between(0.5, 0.626);
  table('average', [
    ['pass', 'at the tolerance on both sides', averages(between(0.375, 0.625))],
    ['fail', 'just below', averages(between(0.374, 0.5))],
    ['fail', 'just above, after enough cycles', averages(FAR, { cycles: 16 })],
    ['unknown', 'after one cycle fewer', averages(FAR, { cycles: 15 })],
    ['unknown', 'with a small weight', averages({ ...FAR, weightMin: 0.5 }, { cycles: 16 })],
    ['unknown', 'with lost messages', averages(FAR, { loss: 0.01 })],
    ['unknown', 'with one dead node', averages(FAR, { living: 2047 })],
    ['unknown', 'near, but one node has not finished', averages({ nodes: 2047 })],
  ]);

  table('accounting', [
    ['pass', 'every message has a fate', spec(traffic({}))],
    ['fail', 'one has none', spec(traffic({ sent: 8 }))],
    ['fail', 'one has two', spec(traffic({ sent: 6 }))],
    ['unknown', 'nothing was counted', spec()],
    ['unknown', 'cut short', spec(traffic({}), INTERRUPTED)],
  ]);
});
