import { describe } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import {
  crashLine,
  endsAfter,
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

const TIME_IS_UP: Line = ['master', 'end', { orderly: false, timedOut: true, runMs: 1000 }, 1000];

/** A run in which n1 and n2 decide. n3 stays undecided unless `more` adds its decision. */
const undecided = (...more: Line[]): ProtocolRun => ({
  lines: [decides('n1'), decides('n2'), ...more],
});

/**
 * A run with two requests to n1. The first gets an immediate response. The second request arrives at time `at`, or
 * never if `at` is undefined.
 */
function asked(at: number | undefined, ...more: Line[]): ProtocolRun {
  const requests = [0, 1].map((id) => ({
    id,
    atMs: 0,
    node: nodeId('n1'),
    name: 'get',
    args: null,
  }));
  const second: Line[] = at === undefined ? [] : [['n1', 'request', { id: 1 }, at]];
  return {
    requests,
    until: 'answered',
    lines: [
      ['n1', 'request', { id: 0 }],
      ['n1', 'answer', { id: 0, value: 1 }],
      ...second,
      ...more,
    ],
  };
}

const answer = (at: number, id = 'n1'): Line => [id, 'answer', { id: 1, value: 1 }, at];

/** A run in which a request arrives at 100 ms and `answerMs` is 50. Without faults, the response is due at 150 ms. */
const due = (...more: Line[]): ProtocolRun => ({ ...asked(100, ...more), answerMs: 50 });
const paused = (from: number, to?: number): Line[] => faultOf('pause', 'n2', from, to);

describe('checks for protocols that decide on a value', () => {
  protocolTable('termination', [
    ['pass', 'all nodes decide', undecided(decides('n3'))],
    ['fail', 'one node never decides', undecided(), 'n3'],
    ['pass', 'the only undecided node has crashed', undecided(crashLine('n3'))],
    ['pass', 'the only undecided node is Byzantine', { ...undecided(), ...N3_BYZANTINE }],
    [
      'fail',
      'the undecided node has finished restarting',
      undecided(...faultOf('restart', 'n3', 1, 2)),
    ],
    [
      'unknown',
      'the undecided node is still restarting',
      undecided(...faultOf('restart', 'n3', 1)),
    ],
    ['fail', 'a node is undecided and f others have crashed', undecided(crashLine('n1', 1))],
    [
      'unknown',
      'a node is undecided and f + 1 others have crashed',
      undecided(crashLine('n1', 1), crashLine('n2', 1)),
    ],
    [
      'unknown',
      'the undecided node is permanently partitioned',
      undecided(...faultOf('partition', 'n3', 1)),
    ],
    [
      'unknown',
      'a node is undecided in a real-time run, where the machine may be slow',
      { ...undecided(), clock: 'wall' },
    ],
    [
      'fail',
      'a node is undecided although the last half of the run was fault-free',
      undecided(...paused(1, 500), TIME_IS_UP),
    ],
    [
      'unknown',
      'a node is undecided and less than half of the run was fault-free',
      undecided(...paused(1, 501), TIME_IS_UP),
      'master.runMs',
    ],
    ['unknown', 'the run is interrupted before a node decides', undecided(INTERRUPTED)],
    ['unknown', 'no nodes survive', { lines: [crashLine('n1'), crashLine('n2'), crashLine('n3')] }],
  ]);
});

describe('checks for protocols that respond to requests', () => {
  protocolTable('termination', [
    ['pass', 'a different node responds to the request', asked(100, answer(900, 'n2'))],
    [
      'fail',
      'only a Byzantine node responds',
      { ...asked(100, answer(900, 'n3')), ...N3_BYZANTINE },
      'n1',
    ],
    ['pass', 'a node crashes with a request pending', asked(100, crashLine('n1', 101))],
    ['fail', 'a request stays pending for half of the run', asked(500, TIME_IS_UP)],
    ['unknown', 'a request stays pending for just under half of the run', asked(501, TIME_IS_UP)],
    ['unknown', 'a request was never sent', asked(undefined)],
    ['unknown', 'there are no requests', { until: 'answered', lines: [] }],
  ]);
});

describe('checks for protocols with a response deadline (answerMs)', () => {
  protocolTable('termination', [
    ['pass', 'the response arrives at the deadline', due(answer(150)), 50],
    ['fail', 'the response arrives just after the deadline', due(answer(151)), 'n1', 51],
    ['pass', "the run ends at a pending request's deadline", due(endsAfter(150))],
    ['fail', "the run ends just after a pending request's deadline", due(endsAfter(151))],
    [
      'pass',
      "the node crashes at a pending request's deadline",
      due(crashLine('n1', 150), endsAfter(900)),
    ],
    [
      'fail',
      "the node crashes just after a pending request's deadline",
      due(crashLine('n1', 151), endsAfter(900)),
    ],
    [
      'pass',
      'the response arrives answerMs after a fault heals',
      due(...paused(150, 200), answer(250)),
    ],
    [
      'fail',
      'the response arrives just over answerMs after a fault heals',
      due(...paused(150, 200), answer(251)),
    ],
    [
      'fail',
      'the response is late and a fault starts just after the deadline',
      due(...paused(151, 200), answer(201)),
    ],
    [
      'pass',
      'the response arrives answerMs after another node crashes',
      due(crashLine('n2', 120), answer(170)),
    ],
    [
      'fail',
      'the response arrives just over answerMs after another node crashes',
      due(crashLine('n2', 120), answer(171)),
    ],
    [
      'unknown',
      'the response is late and a permanent fault starts at the deadline',
      due(...paused(150), answer(900)),
    ],
    [
      'fail',
      'the response is late and a permanent fault starts just after the deadline',
      due(...paused(151), answer(900)),
    ],
    [
      'unknown',
      'the response is late and a handler throws at the deadline',
      due(throwsAt('n2', 150), answer(900)),
    ],
    [
      'fail',
      'the response is late and a handler throws just after the deadline',
      due(throwsAt('n2', 151), answer(900)),
    ],
    [
      'unknown',
      'the response is on time but the run is interrupted',
      due(answer(150), INTERRUPTED),
    ],
  ]);
});

describe('checks for protocols with a fixed duration (forMs)', () => {
  protocolTable('termination', [
    [
      'skipped',
      'forMs elapses, even if no node has decided',
      { forMs: 900, lines: [endsAfter(900)] },
      900,
    ],
    [
      'unknown',
      'master.runMs is shorter than forMs',
      { forMs: 1001, lines: [TIME_IS_UP] },
      'master.runMs',
    ],
    [
      'unknown',
      'no nodes survive',
      { forMs: 900, lines: [crashLine('n1'), crashLine('n2'), crashLine('n3')] },
    ],
  ]);
});
