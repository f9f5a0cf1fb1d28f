/** Tests the boundary conditions of the gossip checks for rumors, rounds on a graph, membership, and averaging. */
import { describe } from 'mocha';
import { GossipHistory } from '../../../../../pkg/kinds/gossip/checks/history.ts';
import { judgeGossip } from '../../../../../pkg/kinds/gossip/checks/registry.ts';
import {
  clockError,
  crashLine,
  endsAfter,
  faultOf,
  plannedAs,
  recordsOf,
  tablesOf,
  type Line,
} from '../../../../support/experiments/check-tables.ts';

interface Run {
  readonly fields: object;
  readonly network?: object;
  readonly lines: readonly Line[];
}

const table = tablesOf(
  ({ fields, network = {}, lines }: Run) =>
    GossipHistory.of(plannedAs('gossip', { ...fields, network }), recordsOf(lines)),
  judgeGossip,
);

const publishes = (at: number): Line => ['n1', 'publish', { id: 'n1:1' }, at];
const hears = (id: string, at: number): Line => [
  id,
  'deliver',
  { id: 'n1:1', from: 'n1', hops: 1 },
  at,
];

/** A run in which n1 publishes a rumor after 1 s. Any deliveries must be passed in `more`. */
const unheard = (endMs: number, ...more: Line[]): Run => ({
  fields: { nodes: { count: 3 }, gossip: { mode: 'reliable' } },
  lines: [publishes(1000), ...more, endsAfter(endMs)],
});

describe('reliable gossip checks', () => {
  /** A run in which the rumor reaches n2 but not n3. */
  const missed = (endMs: number, ...more: Line[]): Run =>
    unheard(endMs, hears('n2', 1001), ...more);
  const slow = { network: { delayMs: 100 } };
  // At 1% loss, a round trip fails 2% of the time. The check therefore allows 4 retries of 5 s each, which brings the
  // chance of a failure at any of the 3 nodes below one in a million.
  const lossy = { network: { loss: 0.01 } };
  const pausedUntil = (ms: number): Run => missed(90_000, ...faultOf('pause', 'n2', 0, ms));
  table('coverage', [
    ['pass', 'the rumor arrives just as the run ends', missed(9000, hears('n3', 9000))],
    [
      'unknown',
      'the rumor is missing just before the 4 s deadline',
      missed(4999),
      'gossip.settleMs',
      4000,
    ],
    ['fail', 'the rumor is missing at the 4 s deadline', missed(5000), 'n3'],
    [
      'unknown',
      'the rumor is missing just before the deadline of 4 s plus ten network delays',
      { ...missed(5999), ...slow },
    ],
    [
      'fail',
      'the rumor is missing at the deadline of 4 s plus ten network delays',
      { ...missed(6000), ...slow },
    ],
    [
      'unknown',
      'the rumor is missing just under 8 s after a pause ends',
      missed(13_999, ...faultOf('pause', 'n2', 5000, 6000)),
    ],
    [
      'fail',
      'the rumor is missing 8 s after a pause ends',
      missed(14_000, ...faultOf('pause', 'n2', 5000, 6000)),
    ],
    [
      'fail',
      'the rumor is missing and a pause starts just after the deadline',
      missed(7000, ...faultOf('pause', 'n2', 5001, 6000)),
    ],
    [
      'unknown',
      'the rumor is missing just under 30 s after message loss ends',
      missed(31_999, ...faultOf('loss', 'n2', 0, 2000)),
    ],
    [
      'fail',
      'the rumor is missing 30 s after message loss ends',
      missed(32_000, ...faultOf('loss', 'n2', 0, 2000)),
    ],
    [
      'unknown',
      'the rumor is missing just before the last retry on a lossy network',
      { ...missed(24_999), ...lossy },
    ],
    [
      'fail',
      'the rumor is missing after the last retry on a lossy network',
      { ...missed(25_000), ...lossy },
    ],
    [
      'fail',
      "a missing rumor's delivery deadline falls exactly at the end of its 60 s lifetime",
      pausedUntil(53_000),
    ],
    [
      'unknown',
      "a missing rumor's delivery deadline falls just after the end of its 60 s lifetime",
      pausedUntil(53_001),
    ],
    [
      'fail',
      'the rumor is missing at the deadline and the only fault is duplication',
      missed(5000, ...faultOf('duplicate', 'n2', 0)),
    ],
    [
      'pass',
      'the node missing the rumor is partitioned at the deadline',
      missed(20_000, ...faultOf('partition', 'n3', 5000)),
    ],
    [
      'fail',
      'the node missing the rumor is partitioned just after the deadline',
      missed(20_000, ...faultOf('partition', 'n3', 5001)),
    ],
    [
      'pass',
      'the node missing the rumor is paused permanently at the deadline',
      missed(20_000, ...faultOf('pause', 'n3', 5000)),
    ],
    [
      'fail',
      'the node missing the rumor is paused just after the deadline',
      missed(20_000, ...faultOf('pause', 'n3', 5001)),
    ],
    [
      'pass',
      'the node missing the rumor restarts just after the rumor is published',
      missed(20_000, ...faultOf('restart', 'n3', 0, 1001)),
    ],
    [
      'fail',
      'the node missing the rumor restarts just before the rumor is published',
      missed(20_000, ...faultOf('restart', 'n3', 0, 999)),
    ],
    [
      'pass',
      'no node has the rumor and its origin crashes at the deadline',
      unheard(20_000, crashLine('n1', 5000)),
    ],
    [
      'fail',
      'no node has the rumor and its origin crashes just after the deadline',
      unheard(20_000, crashLine('n1', 5001)),
    ],
    [
      'fail',
      'the origin crashes after reaching only one of its two peers',
      missed(20_000, crashLine('n1', 5000)),
    ],
    [
      'unknown',
      'only one node survives',
      missed(20_000, crashLine('n2', 2000), crashLine('n3', 2000)),
    ],
  ]);
});

// n1 pushes to its only neighbor, so in theory every 100 ms round is certain to deliver the rumor. The check still
// allows 12 rounds without a delivery, because its statistical bound assumes a variance of at least 1.
const pushed = (endMs: number, ...more: Line[]): Run => ({
  fields: { nodes: { count: 2 }, gossip: { mode: 'push', topology: 'line' } },
  lines: [publishes(0), ...more, endsAfter(endMs)],
});

const stops = (at: number): Line => ['n1', 'stopped', { id: 'n1:1' }, at];

describe('rumor checks on a graph', () => {
  table('coverage', [
    ['pass', '12 full rounds go by without a delivery', pushed(1394)],
    [
      'fail',
      '13 rounds go by without a delivery, even if the last ends slightly early',
      pushed(1396),
      'n1:1',
    ],
    [
      'pass',
      'the rumor arrives in round 13, the last round allowed',
      pushed(9000, hears('n2', 1300)),
    ],
    ['fail', 'the rumor arrives one round too late', pushed(9000, hears('n2', 1459))],
    [
      'skipped',
      "the rumor arrives so late within a round that the theory doesn't apply",
      pushed(9000, hears('n2', 1461)),
    ],
    [
      'pass',
      'the origin stops pushing after 12 rounds without a delivery',
      pushed(9000, stops(1300)),
    ],
    [
      'fail',
      'the origin stops pushing after 13 rounds without a delivery',
      pushed(9000, stops(1400)),
    ],
    [
      'pass',
      'the neighbor crashes after 12 rounds without a delivery',
      pushed(9000, crashLine('n2', 1350)),
    ],
    [
      'fail',
      'the neighbor crashes after 13 rounds without a delivery',
      pushed(9000, crashLine('n2', 1450)),
    ],
    [
      'fail',
      'the rumor stalls even though network delays are under a quarter of a round',
      { ...pushed(9000), network: { delayMs: 24 } },
    ],
    [
      'skipped',
      'the rumor stalls but delays are too long for the theory to apply',
      { ...pushed(9000), network: { delayMs: 25 } },
    ],
    [
      'skipped',
      "the rumor stalls in a run with a pause, which the theory doesn't cover",
      pushed(9000, ...faultOf('pause', 'n2', 1, 2)),
    ],
    [
      'unknown',
      'the rumor stalls on real processes, which may skip rounds',
      pushed(9000, clockError('n2', 0)),
    ],
    ['unknown', 'no nodes survive', pushed(9000, crashLine('n1', 1), crashLine('n2', 1))],
  ]);
});

const removes = (id: string, at: number): Line => [
  id,
  'member',
  { id: 'n3', state: 'dead', incarnation: 0 },
  at,
];

const members = (...lines: Line[]): Run => ({
  fields: { nodes: { count: 3 }, membership: { detectMs: 3000, timeoutMs: 100 } },
  lines: [...lines, endsAfter(60_000)],
});
const noticed = (ms: number): Run => members(crashLine('n3'), removes('n2', 1), removes('n1', ms));
const paused = (ms: number): Run => members(...faultOf('pause', 'n3', 0, ms), removes('n2', 1));
const accused = (pauseMs: number, at: number): Run =>
  members(...faultOf('pause', 'n3', 0, pauseMs), removes('n1', at));

describe('membership checks', () => {
  const slightlyLossy = { network: { loss: 0.01 } };
  const lossy = { network: { loss: 0.1 } };
  table('detection', [
    ['pass', 'a crash is detected after exactly detectMs', noticed(3000)],
    ['fail', 'a crash is detected just after detectMs', noticed(3001), 'n1', 'n3'],
    [
      'unknown',
      'a crash is detected two probe periods late with 1% loss',
      { ...noticed(3500), ...slightlyLossy },
    ],
    ['fail', 'a crash is detected 2 s late with 1% loss', { ...noticed(5000), ...slightlyLossy }],
    [
      'unknown',
      'a crash is detected in just under 30 s with 10% loss',
      { ...noticed(29_999), ...lossy },
    ],
    ['fail', 'a crash is detected after 30 s with 10% loss', { ...noticed(30_000), ...lossy }],
    ['skipped', 'a pause just shorter than detectMs goes undetected', paused(2999)],
    ['fail', 'a pause of exactly detectMs goes undetected', paused(3000)],
  ]);

  table('stability', [
    ['pass', 'a node is removed 5 s after a pause of timeoutMs', accused(100, 5100)],
    [
      'fail',
      'a node is removed just over 5 s after a pause of timeoutMs',
      accused(100, 5101),
      'n1',
      'n3',
    ],
    ['fail', 'a node is removed after a pause just shorter than timeoutMs', accused(99, 200)],
    [
      'unknown',
      'a healthy node is removed with 50% message loss',
      { ...accused(0, 200), network: { loss: 0.5 } },
    ],
    [
      'fail',
      'a healthy node is removed with 49% message loss',
      { ...accused(0, 200), network: { loss: 0.49 } },
    ],
  ]);
});

describe('membership checks when a live node is still considered dead', () => {
  const IDS = ['n1', 'n2', 'n3'];
  const greetings = IDS.flatMap((observer) =>
    IDS.map((id): Line => [observer, 'member', { id, state: 'alive', incarnation: 0 }]),
  );
  const until = (endMs: number, ...more: Line[]): Run => ({
    fields: { nodes: { count: 3 }, membership: {} },
    lines: [...greetings, removes('n1', 1000), ...more, endsAfter(endMs)],
  });
  const pause = faultOf('pause', 'n3', 500, 2000);
  table('reunion', [
    ['unknown', 'the run ends just before the 9 s recovery deadline', until(8999)],
    ['fail', 'the run ends at the 9 s recovery deadline', until(9000), 'n1', 'n3'],
    ['unknown', 'the run ends just under 9 s after a pause', until(10_999, ...pause)],
    ['fail', 'the run ends 9 s after a pause', until(11_000, ...pause), 'n1', 'n3'],
  ]);
});

/** A run in which n1 reports at 1010 ms that every node has the rumor. */
const completed = (heardAt: number, ...more: Line[]): Run =>
  unheard(
    9000,
    hears('n2', 1001),
    hears('n3', heardAt),
    ['n1', 'complete', { id: 'n1:1' }, 1010],
    ...more,
  );

const twice = (at: number): Run =>
  unheard(9000, hears('n2', 1001), ...faultOf('restart', 'n2', 2000, 2000), hears('n2', at));

const own = (bornAt: number): Run =>
  unheard(9000, ...faultOf('restart', 'n1', bornAt, bornAt), hears('n1', 3000));

describe('delivery checks', () => {
  table('knowledge', [
    ['pass', 'the last delivery is recorded 2 ms after completion', completed(1012)],
    [
      'fail',
      'the last delivery is recorded just over 2 ms after completion',
      completed(1012.1),
      'n3',
    ],
    [
      'pass',
      'clock error and drift explain a delivery recorded after completion',
      completed(1017.1, clockError('n3', 5)),
    ],
    [
      'fail',
      'a delivery follows completion by more than clock error and drift explain',
      completed(1017.2, clockError('n3', 5)),
      'n3',
    ],
  ]);

  table('exactly-once', [
    ['pass', 'a node delivers a rumor again right after restarting', twice(2000)],
    ['fail', 'a node delivers a rumor again just before restarting', twice(1999), 'n2'],
    [
      'pass',
      'a restarted origin delivers a rumor that it had published before the restart',
      own(1001),
    ],
    [
      'fail',
      'a restarted origin delivers a rumor that it had published just after the restart',
      own(1000),
      'n1',
    ],
  ]);
});

/**
 * A run in which n1 and n2 start with 0 and 4, and converge to 2 over 31 cycles of 100 ms. `last` overrides fields in
 * n2's final report.
 */
function averaged(last: Record<string, number>, atMs = 3100, ...more: Line[]): Run {
  const still = { weight: 1, sentMass: 0, sentWeight: 0, receivedMass: 0, receivedWeight: 0 };
  const end = { ...still, cycle: 31, value: 2, mass: 2 };
  return {
    fields: {
      nodes: { inputs: [0, 4] },
      averaging: { protocol: 'push-pull', cycles: 31, cycleMs: 100, tolerance: 0.25 },
    },
    lines: [
      ['n1', 'average', { ...still, cycle: 0, value: 0, mass: 0 }, 0],
      ['n2', 'average', { ...still, cycle: 0, value: 4, mass: 4 }, 0],
      ['n1', 'average', { ...end, receivedMass: 2 }, 3100],
      ['n2', 'average', { ...end, sentMass: 2, ...last }, atMs],
      ['n1', 'averaged', { value: 2 }, 3100],
      ['n2', 'averaged', { value: last['value'] ?? 2 }, atMs],
      ...more,
      endsAfter(4000),
    ],
  };
}

describe('averaging checks', () => {
  /** The maximum relative rounding error in this run, allowing 16 roundings per cycle and 16 at the start. */
  const ERROR = 16 * 32 * Number.EPSILON;
  const lossy = { network: { loss: 0.1 } };
  const inTransit = (mass: number): Run => averaged({ mass: 2 - mass, sentMass: 2 + mass });
  table('mass', [
    [
      'pass',
      "a node's mass is off by exactly the rounding allowance",
      { ...averaged({ mass: 2 + 4 * ERROR }), ...lossy },
    ],
    [
      'fail',
      "a node's mass is off by just over the rounding allowance",
      { ...averaged({ mass: 2 + 4.01 * ERROR }), ...lossy },
      'n2',
    ],
    [
      'pass',
      'the total weight is off by exactly the rounding allowance',
      averaged({ weight: 1 + 2 * ERROR }),
    ],
    [
      'fail',
      'the total weight is off by just over the rounding allowance',
      averaged({ weight: 1 + 2.01 * ERROR }),
    ],
    ['pass', 'in-flight mass shifts the result by exactly the tolerance', inTransit(2)],
    [
      'unknown',
      'in-flight mass shifts the result by just over the tolerance',
      inTransit(2.01),
      'averaging.cycleMs',
    ],
  ]);

  const far = { value: 3.01 };
  const pausedUntil = (ms: number): Run => averaged(far, 3100, ...faultOf('pause', 'n1', 1, ms));
  table('average', [
    [
      'pass',
      'a final estimate is off by exactly the tolerance plus the rounding allowance',
      averaged({ value: 3 + 4 * ERROR }),
    ],
    [
      'fail',
      'a final estimate is off by just over the tolerance plus the rounding allowance',
      averaged({ value: 3 + 4.01 * ERROR }),
    ],
    [
      'fail',
      'an estimate is outside the tolerance and its node finishes only two cycles late',
      averaged(far, 3300),
    ],
    [
      'unknown',
      'an estimate is outside the tolerance and its node finishes more than two cycles late',
      averaged(far, 3301),
      'n2',
      'averaging.cycleMs',
    ],
    [
      'unknown',
      'an estimate is outside the tolerance and a fault starts at the time of the final report',
      averaged(far, 3100, ...faultOf('pause', 'n1', 3100, 3200)),
    ],
    [
      'fail',
      'an estimate is outside the tolerance and a fault starts after the final report',
      averaged(far, 3100, ...faultOf('pause', 'n1', 3101, 3200)),
    ],
    [
      'unknown',
      'an estimate is outside the tolerance and a fault lasts until the final cycle',
      pausedUntil(3100),
      'participate throughout',
    ],
    [
      'unknown',
      'an estimate is outside the tolerance and a fault outlasts the final cycle',
      pausedUntil(3101),
      'averaging.cycles',
      63,
    ],
  ]);
});
