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

/** A run with 2048 nodes whose inputs range from 0 to 1 with a variance of 1/16. The tolerance is 1/8. */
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

// A step in which 30 messages reach none of the m uninformed nodes, where m is `lacking`. Its probability is at most (1
// - m/2000)^30, which the check multiplies by four (a union bound over both tails of the step and of the total). The
// result falls below the failure threshold of 1e-6 at m = 796. With two rumors, the threshold is halved, and the result
// falls below it at m = 823.
const misses = (lacking: number): Line => step({ telling: 10, lacking });

const known = (twice: number): Line[] => [
  step({}),
  ['master', 'known', { id: 'n1:1', missed: 0, twice }],
];

const between = (...ends: number[]): JsonObject => ({
  quantiles: ends.map((value, share) => [share, value]),
});

describe('large-scale gossip checks', () => {
  const stalls = (at: number, stop: unknown = 'never'): Run =>
    spreads({ mode: 'push', roundsMax: 10, stop }, step({ telling: 1000, lacking: 1001 }, at));
  // With a variance of 1, Freedman's inequality bounds the probability of a deviation of x deliveries by 4 exp(-x^2 /
  // (2 + 2x/3)). That reaches the failure threshold of 1e-6 at x = 12.56. With two rumors, the threshold is halved, so
  // the limit is x = 13.04.
  const onRing = (expected: number, heard: number, ...more: Line[]): Run =>
    spreads(
      { mode: 'push', topology: 'ring' },
      step({}),
      step({ expected, heard, variance: 1 }),
      ...more,
    );
  table('coverage', [
    [
      'pass',
      'the probability of the observed deliveries is just above the 1e-6 threshold',
      spec(misses(795)),
    ],
    [
      'fail',
      'the probability of the observed deliveries is just below the 1e-6 threshold',
      spec(misses(796)),
      'n1:1',
    ],
    [
      'pass',
      'the probability of the observed deliveries is just above the halved threshold for two rumors',
      spec(misses(822), OTHER_RUMOR),
    ],
    [
      'fail',
      'the probability of the observed deliveries is just below the halved threshold for two rumors',
      spec(misses(823), OTHER_RUMOR),
    ],
    ['fail', 'half of the nodes push a rumor and no new node receives it', stalls(949)],
    ['pass', 'a rumor stalls but its senders may have reached roundsMax', stalls(950)],
    [
      'skipped',
      'a rumor stalls but the "counter" stop rule may have stopped its senders',
      stalls(0, { counter: 2 }),
    ],
    ['pass', 'the number of deliveries on a graph is just above the lower bound', onRing(12.5, 0)],
    ['fail', 'the number of deliveries on a graph is just below the lower bound', onRing(12.6, 0)],
    ['fail', 'the number of deliveries on a graph is just above the upper bound', onRing(0.4, 13)],
    [
      'pass',
      'the number of deliveries on a graph is within the wider bound that applies to two rumors',
      onRing(13, 0, OTHER_RUMOR),
    ],
    ['unknown', 'no rumors are published', spec()],
    ['unknown', 'no rumors are published on a graph', spreads({ mode: 'push', topology: 'ring' })],
    ['unknown', 'the run is interrupted', spec(misses(1), INTERRUPTED)],
  ]);

  table('exactly-once', [
    ['pass', 'no delivery is repeated', spec(...known(0), traffic({ unknownRumors: 0 }))],
    ['fail', 'one delivery is repeated', spec(...known(1)), 'n1:1'],
    [
      'fail',
      'a node delivers a rumor that was never published',
      spec(traffic({ unknownRumors: 1 })),
    ],
    ['unknown', 'the run is interrupted', spec(...known(0), INTERRUPTED)],
  ]);

  // The check allows 16 floating-point roundings at the start and 16 in each of the 31 cycles, which adds up to a
  // relative error of 2^-43.
  const [most, more] = [2 ** -43, 1.01 * 2 ** -43];
  const rounded = { mass: 1024 * (1 + most), weight: 2048 * (1 - most), off: most };
  table('mass', [
    ['pass', 'every total is off by exactly the rounding allowance', averages(rounded)],
    [
      'fail',
      'the total mass is higher than rounding can explain',
      averages({ mass: 1024 * (1 + more) }),
    ],
    [
      'fail',
      'the total mass is lower than rounding can explain',
      averages({ mass: 1024 * (1 - more) }),
    ],
    [
      'fail',
      'the total weight is lower than rounding can explain',
      averages({ weight: 2048 * (1 - more) }),
    ],
    [
      'fail',
      "a node's mass balance is off by more than rounding can explain, even on a lossy network",
      averages({ off: more }, { loss: 0.01 }),
    ],
    ['pass', 'message loss explains the missing mass', averages({ mass: 1023 }, { loss: 0.01 })],
    [
      'pass',
      'a crashed node explains the missing mass',
      averages({ mass: 1023 }, { living: 2047 }),
    ],
    [
      'unknown',
      "mass is missing and one node hasn't finished",
      averages({ mass: 1023, nodes: 2047 }),
    ],
    ['unknown', 'no node has finished', averages({ nodes: 0 })],
  ]);

  // The initial squared errors sum to 8192 times the squared tolerance, and each cycle is expected to multiply them by
  // 0.303. The check requires convergence only once 0.303^cycles x 8192 is below 1e-4, which takes 16 cycles.
  const FAR = between(0.5, 0.626);
  table('average', [
    [
      'pass',
      'the lowest and highest estimates are exactly at the tolerance',
      averages(between(0.375, 0.625)),
    ],
    ['fail', 'an estimate is just below the allowed range', averages(between(0.374, 0.5))],
    [
      'fail',
      'an estimate is too high after enough cycles to converge',
      averages(FAR, { cycles: 16 }),
    ],
    [
      'unknown',
      'an estimate is too high but the run is one cycle too short to expect convergence',
      averages(FAR, { cycles: 15 }),
    ],
    [
      'unknown',
      'an estimate is too high but a node has a small weight',
      averages({ ...FAR, weightMin: 0.5 }, { cycles: 16 }),
    ],
    ['unknown', 'an estimate is too high but messages were lost', averages(FAR, { loss: 0.01 })],
    ['unknown', 'an estimate is too high but a node crashed', averages(FAR, { living: 2047 })],
    [
      'unknown',
      "the estimates are within the tolerance but one node hasn't finished",
      averages({ nodes: 2047 }),
    ],
  ]);

  table('accounting', [
    ['pass', 'every message is accounted for', spec(traffic({}))],
    ['fail', 'one message is unaccounted for', spec(traffic({ sent: 8 }))],
    ['fail', 'one message is counted twice', spec(traffic({ sent: 6 }))],
    ['unknown', 'the trace has no message counts', spec()],
    ['unknown', 'the run is interrupted', spec(traffic({}), INTERRUPTED)],
  ]);
});
