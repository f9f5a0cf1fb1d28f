import { describe } from 'mocha';
import { NO_LAG } from '../../../../../pkg/trace/run-lag.ts';
import {
  clockError,
  crashLine,
  faultOf,
  INTERRUPTED,
  type Line,
} from '../../../../support/experiments/check-tables.ts';
import {
  decides,
  N3_BYZANTINE,
  protocolTable,
  throwsAt,
  type ProtocolRun,
} from '../../../../support/experiments/protocol-tables.ts';

const own = (part: string, source: string, lines: readonly Line[] = []): ProtocolRun => ({
  code: `module.exports = { default: { ${part}: { mine: ${source} } } };`,
  lines,
});

const returns = (value: string): ProtocolRun => own('checks', `() => ${value}`);

/** A run whose custom check requires every live node to decide. By default, n3 doesn't decide. */
const undecided = (...more: Line[]): ProtocolRun =>
  own('checks', '(run) => run.living.every((node) => node.decided)', [
    decides('n1'),
    decides('n2'),
    ...more,
  ]);

const leads = (id: string, at: number, isLeader = true): Line => [
  id,
  'state',
  { state: { isLeader } },
  at,
];

/** A run whose invariant allows at most one leader. n1 is the leader from the start. */
const oneLeader = (...more: Line[]): ProtocolRun =>
  own('invariants', '({ nodes }) => nodes.filter(({ state }) => state.isLeader).length < 2', [
    leads('n1', 0),
    ...more,
  ]);

/**
 * A run in which n3 becomes leader at 10 s, and n1 steps down `ms` milliseconds later. By then, the clocks may have
 * drifted by 1 ms.
 */
const overlap = (ms: number, ...more: Line[]): ProtocolRun =>
  oneLeader(leads('n3', 10_000), leads('n1', 10_000 + ms, false), ...more);
const CLOCKS = [clockError('n1', 1), clockError('n3', 2)];

/** A TCP run with up to 200 ms of lag. n1 has to step down by 100 ms, and does so `ms` milliseconds late. */
const lateBy = (ms: number): ProtocolRun => ({
  ...own('invariants', '({ nodes, at }) => at <= 100 || !nodes[0].state.isLeader', [
    leads('n1', 0),
    leads('n1', 100 + ms, false),
    ['master', 'end', { orderly: true, runMs: 400, lag: { ...NO_LAG, maxMs: 200 } }, 400],
  ]),
  clock: 'wall',
});

describe('custom checks', () => {
  protocolTable('mine', [
    ['pass', 'the check returns undefined', returns('undefined')],
    ['pass', 'the check returns an empty array', returns('[]')],
    ['fail', 'the check returns a string', returns('"wrong"'), 'wrong'],
    [
      'fail',
      'the check returns an array with one violation',
      returns('[{ text: "wrong", at: 7, node: "n2" }]'),
      'wrong',
      7,
      'n2',
    ],
    ['unknown', 'the check throws', returns('missing'), 'missing'],
    ['pass', 'every node satisfies the check', undecided(decides('n3'))],
    ['fail', 'one node violates the check', undecided()],
    ['pass', 'the violating node has crashed', undecided(crashLine('n3'))],
    ['pass', 'the violating node is Byzantine', { ...undecided(), ...N3_BYZANTINE }],
    [
      'unknown',
      'the violating node is paused permanently',
      undecided(...faultOf('pause', 'n3', 1)),
    ],
    [
      'fail',
      'the violating node has resumed after a pause',
      undecided(...faultOf('pause', 'n3', 1, 2)),
    ],
    [
      'fail',
      'one node violates the check while another is paused permanently',
      undecided(...faultOf('pause', 'n2', 1)),
    ],
    ['unknown', 'the check is violated after a handler throws', undecided(throwsAt('n1', 1))],
    [
      'unknown',
      'the check holds but the run is interrupted',
      undecided(decides('n3'), INTERRUPTED),
    ],
  ]);
});

describe('custom invariants', () => {
  protocolTable('mine', [
    ['pass', 'one leader steps down just before the next takes over', overlap(-0.001)],
    ['fail', 'two leaders overlap briefly', overlap(0.001), 'n3'],
    ['pass', 'one of two overlapping leaders is Byzantine', { ...overlap(1), ...N3_BYZANTINE }],
    [
      'unknown',
      'two leaders overlap by just under the clock uncertainty',
      overlap(4 - 0.001, ...CLOCKS),
    ],
    [
      'fail',
      'two leaders overlap by just over the clock uncertainty',
      overlap(4 + 0.001, ...CLOCKS),
    ],
    ['fail', 'an interrupted run ends with two leaders', oneLeader(leads('n2', 1), INTERRUPTED)],
    ['unknown', 'the invariant holds but the run is interrupted', oneLeader(INTERRUPTED)],
    [
      'pass',
      'a deadline is missed by just under the 50 ms of lag allowed on an idle machine',
      lateBy(49),
    ],
    [
      'unknown',
      'a deadline is missed by just over the 50 ms of lag allowed on an idle machine',
      lateBy(51),
      200,
    ],
    ['unknown', 'a deadline is missed by just under the measured lag', lateBy(199)],
    ['fail', 'a deadline is missed by just over the measured lag', lateBy(201)],
    ['unknown', 'no state is recorded', own('invariants', '() => true')],
    [
      'pass',
      "the invariant reads a field that's in protocol.watch",
      { ...own('invariants', '({ nodes }) => nodes[0].state.x', [leads('n1', 0)]), watch: ['x'] },
    ],
    [
      'unknown',
      "the invariant reads a field that isn't in protocol.watch",
      { ...own('invariants', '({ nodes }) => nodes[0].state.y', [leads('n1', 0)]), watch: ['x'] },
      'protocol.watch',
    ],
  ]);
});
