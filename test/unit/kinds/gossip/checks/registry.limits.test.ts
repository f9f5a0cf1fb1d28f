/** The limits in the checks of gossip: for rumors, for rounds on a graph, for membership and for averaging. */
import { describe } from 'mocha';
import { GossipHistory } from '../../../../../pkg/kinds/gossip/checks/history.ts';
import { judgeGossip } from '../../../../../pkg/kinds/gossip/checks/registry.ts';
import {
  clockError,
  dies,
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

/** It begins after 1 s. */
const unheard = (endMs: number, ...more: Line[]): Run => ({
  fields: { nodes: { count: 3 }, gossip: { mode: 'reliable' } },
  lines: [publishes(1000), ...more, endsAfter(endMs)],
});

describe('a reliable rumor', () => {
  /** n3 does not hear it. */
  const missed = (endMs: number, ...more: Line[]): Run =>
    unheard(endMs, hears('n2', 1001), ...more);
  const slow = { network: { delayMs: 100 } };
  // A request and its reply fail with 2 %. For 3 nodes, 4 retries of 5 s push that below one in a million.
  const lossy = { network: { loss: 0.01 } };
  const pausedUntil = (ms: number): Run => missed(90_000, ...faultOf('pause', 'n2', 0, ms));
  table('coverage', [
    ['pass', 'heard at the last moment', missed(9000, hears('n3', 9000))],
    ['unknown', 'missed just before 4 s are over', missed(4999), 'gossip.settleMs', 4000],
    ['fail', 'missed after 4 s', missed(5000), 'n3'],
    ['unknown', 'just before ten delays more', { ...missed(5999), ...slow }],
    ['fail', 'after ten delays more', { ...missed(6000), ...slow }],
    [
      'unknown',
      'just before 8 s after a pause',
      missed(13_999, ...faultOf('pause', 'n2', 5000, 6000)),
    ],
    ['fail', '8 s after a pause', missed(14_000, ...faultOf('pause', 'n2', 5000, 6000))],
    ['fail', 'the pause began just too late', missed(7000, ...faultOf('pause', 'n2', 5001, 6000))],
    [
      'unknown',
      'just before 30 s after bad links',
      missed(31_999, ...faultOf('loss', 'n2', 0, 2000)),
    ],
    ['fail', '30 s after bad links', missed(32_000, ...faultOf('loss', 'n2', 0, 2000))],
    ['unknown', 'just before the last retry', { ...missed(24_999), ...lossy }],
    ['fail', 'after the last retry', { ...missed(25_000), ...lossy }],
    ['fail', 'due when nodes forget it, after 60 s', pausedUntil(53_000)],
    ['unknown', 'due just after that', pausedUntil(53_001)],
    ['fail', 'copies delay nothing', missed(5000, ...faultOf('duplicate', 'n2', 0))],
    ['pass', 'cut off when it was due', missed(20_000, ...faultOf('partition', 'n3', 5000))],
    ['fail', 'cut off just later', missed(20_000, ...faultOf('partition', 'n3', 5001))],
    ['pass', 'paused for good when it was due', missed(20_000, ...faultOf('pause', 'n3', 5000))],
    ['fail', 'paused just later', missed(20_000, ...faultOf('pause', 'n3', 5001))],
    ['pass', 'restarted just after it began', missed(20_000, ...faultOf('restart', 'n3', 0, 1001))],
    ['fail', 'restarted just before', missed(20_000, ...faultOf('restart', 'n3', 0, 999))],
    ['pass', 'the origin died, and nobody heard it', unheard(20_000, dies('n1', 5000))],
    ['fail', 'it died just too late for that', unheard(20_000, dies('n1', 5001))],
    ['fail', 'it died, and one node heard it', missed(20_000, dies('n1', 5000))],
    ['unknown', 'only one node survived', missed(20_000, dies('n2', 2000), dies('n3', 2000))],
  ]);
});

// n1 pushes to its only neighbour, so theory expects one delivery in each round of 100 ms, with certainty. The bound
// counts a variance of at least 1, and so allows 12 rounds without it.
const pushed = (endMs: number, ...more: Line[]): Run => ({
  fields: { nodes: { count: 2 }, gossip: { mode: 'push', topology: 'line' } },
  lines: [publishes(0), ...more, endsAfter(endMs)],
});

const stops = (at: number): Line => ['n1', 'stopped', { id: 'n1:1' }, at];

describe('a rumor on a graph', () => {
  table('coverage', [
    ['pass', '12 whole rounds in vain', pushed(1394)],
    ['fail', '13, of which the last may end a little early', pushed(1396), 'n1:1'],
    ['pass', 'heard in round 13', pushed(9000, hears('n2', 1300))],
    ['fail', 'heard in round 14', pushed(9000, hears('n2', 1459))],
    ['pass', 'so late in it that theory does not apply', pushed(9000, hears('n2', 1461))],
    ['pass', 'the origin stops in round 13', pushed(9000, stops(1300))],
    ['fail', 'it stops in round 14', pushed(9000, stops(1400))],
    ['pass', 'the neighbour dies in round 13', pushed(9000, dies('n2', 1350))],
    ['fail', 'it dies in round 14', pushed(9000, dies('n2', 1450))],
    [
      'fail',
      'delays are below a quarter of a round',
      { ...pushed(9000), network: { delayMs: 24 } },
    ],
    ['pass', 'they are a quarter', { ...pushed(9000), network: { delayMs: 25 } }],
    ['pass', 'theory does not cover a pause', pushed(9000, ...faultOf('pause', 'n2', 1, 2))],
    ['unknown', 'real processes may skip rounds', pushed(9000, clockError('n2', 0))],
    ['unknown', 'nobody survived', pushed(9000, dies('n1', 1), dies('n2', 1))],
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
const noticed = (ms: number): Run => members(dies('n3'), removes('n2', 1), removes('n1', ms));
const paused = (ms: number): Run => members(...faultOf('pause', 'n3', 0, ms), removes('n2', 1));
const accused = (pauseMs: number, at: number): Run =>
  members(...faultOf('pause', 'n3', 0, pauseMs), removes('n1', at));

describe('membership', () => {
  const slightlyLossy = { network: { loss: 0.01 } };
  const lossy = { network: { loss: 0.1 } };
  table('detection', [
    ['pass', 'noticed after detectMs', noticed(3000)],
    ['fail', 'just later', noticed(3001), 'n1', 'n3'],
    ['unknown', 'with 1% loss, two probe periods late', { ...noticed(3500), ...slightlyLossy }],
    ['fail', 'with 1% loss, 2 s late', { ...noticed(5000), ...slightlyLossy }],
    ['unknown', 'with losses, just within 30 s', { ...noticed(29_999), ...lossy }],
    ['fail', 'with losses, after 30 s', { ...noticed(30_000), ...lossy }],
    ['pass', 'a pause just below detectMs goes unnoticed', paused(2999)],
    ['fail', 'one of detectMs does', paused(3000)],
  ]);

  table('stability', [
    ['pass', 'accused 5 s after a pause of timeoutMs', accused(100, 5100)],
    ['fail', 'just later', accused(100, 5101), 'n1', 'n3'],
    ['fail', 'after a pause that is just shorter', accused(99, 200)],
    ['unknown', 'half of the messages are lost', { ...accused(0, 200), network: { loss: 0.5 } }],
    ['fail', 'just fewer', { ...accused(0, 200), network: { loss: 0.49 } }],
  ]);
});

describe('a member that is wrongly considered dead', () => {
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
    ['unknown', 'just before 9 s are over', until(8999)],
    ['fail', 'after 9 s', until(9000), 'n1', 'n3'],
    ['unknown', 'just before 9 s after a pause', until(10_999, ...pause)],
    ['fail', '9 s after a pause', until(11_000, ...pause), 'n1', 'n3'],
  ]);
});

/** After 1010 ms, n1 believes that all have the rumor. */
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

describe('deliveries', () => {
  table('knowledge', [
    ['pass', 'the last node records it 2 ms later', completed(1012)],
    ['fail', 'just after that', completed(1012.1), 'n3'],
    [
      'pass',
      'later by the error and the drift of its clock',
      completed(1017.1, clockError('n3', 5)),
    ],
    ['fail', 'just beyond that', completed(1017.2, clockError('n3', 5)), 'n3'],
  ]);

  table('exactly-once', [
    ['pass', 'again by a process that has just started', twice(2000)],
    ['fail', 'again just before the restart', twice(1999), 'n2'],
    ['pass', 'the origin hears what its last process has published', own(1001)],
    ['fail', 'what it has published as soon as it started', own(1000), 'n1'],
  ]);
});

/** n1 and n2 have turned 0 and 4 into 2 and 2, in 31 cycles of 100 ms. `last` changes the last report of n2. */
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

describe('averaging', () => {
  /** What rounding may do to the number 1 in this run: 16 roundings for each cycle, and for the start. */
  const ERROR = 16 * 32 * Number.EPSILON;
  const lossy = { network: { loss: 0.1 } };
  const inTransit = (mass: number): Run => averaged({ mass: 2 - mass, sentMass: 2 + mass });
  table('mass', [
    [
      'pass',
      'a node is off by what rounding explains',
      { ...averaged({ mass: 2 + 4 * ERROR }), ...lossy },
    ],
    ['fail', 'by just more', { ...averaged({ mass: 2 + 4.01 * ERROR }), ...lossy }, 'n2'],
    ['pass', 'the weights are off by what rounding explains', averaged({ weight: 1 + 2 * ERROR })],
    ['fail', 'by just more', averaged({ weight: 1 + 2.01 * ERROR })],
    ['pass', 'mass in transit moves the result by the tolerance', inTransit(2)],
    ['unknown', 'by just more', inTransit(2.01), 'averaging.cycleMs'],
  ]);

  const far = { value: 3.01 };
  const pausedUntil = (ms: number): Run => averaged(far, 3100, ...faultOf('pause', 'n1', 1, ms));
  table('average', [
    [
      'pass',
      'a node ends at the tolerance, and what rounding adds',
      averaged({ value: 3 + 4 * ERROR }),
    ],
    ['fail', 'just beyond', averaged({ value: 3 + 4.01 * ERROR })],
    ['fail', 'it was two cycles late', averaged(far, 3300)],
    ['unknown', 'just later', averaged(far, 3301), 'n2', 'averaging.cycleMs'],
    [
      'unknown',
      'a fault began with the last report',
      averaged(far, 3100, ...faultOf('pause', 'n1', 3100, 3200)),
    ],
    ['fail', 'just after it', averaged(far, 3100, ...faultOf('pause', 'n1', 3101, 3200))],
    ['unknown', 'a fault ended with the last cycle', pausedUntil(3100), 'participate throughout'],
    ['unknown', 'just after it', pausedUntil(3101), 'averaging.cycles', 63],
  ]);
});
