import { describe } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import {
  dies,
  endsAfter,
  faultOf,
  INTERRUPTED,
  type Line,
} from '../../../../support/experiments/check-tables.ts';
import {
  decides,
  N3_LIES,
  protocolTable,
  throwsAt,
  type ProtocolRun,
} from '../../../../support/experiments/protocol-tables.ts';

const TIME_IS_UP: Line = ['master', 'end', { orderly: false, timedOut: true, runMs: 1000 }, 1000];

/** n1 and n2 decide. */
const undecided = (...more: Line[]): ProtocolRun => ({
  lines: [decides('n1'), decides('n2'), ...more],
});

/** There are two requests to n1. The first is answered at once; the second arrives at `at`, if at all. */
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

/** Without faults, the answer is due after 150 ms. */
const due = (...more: Line[]): ProtocolRun => ({ ...asked(100, ...more), answerMs: 50 });
const paused = (from: number, to?: number): Line[] => faultOf('pause', 'n2', from, to);

describe('protocols that decide', () => {
  protocolTable('termination', [
    ['pass', 'all decide', undecided(decides('n3'))],
    ['fail', 'all but one', undecided(), 'n3'],
    ['pass', 'that one crashed', undecided(dies('n3'))],
    ['pass', 'that one lies', { ...undecided(), ...N3_LIES }],
    ['fail', 'it is back from a restart', undecided(...faultOf('restart', 'n3', 1, 2))],
    ['unknown', 'it is not back yet', undecided(...faultOf('restart', 'n3', 1))],
    ['fail', 'f others crashed', undecided(dies('n1', 1))],
    ['unknown', 'f + 1 others crashed', undecided(dies('n1', 1), dies('n2', 1))],
    ['unknown', 'a partition never healed', undecided(...faultOf('partition', 'n3', 1))],
    ['unknown', 'the machine may have been slow', { ...undecided(), clock: 'wall' }],
    ['fail', 'left alone for half of the time', undecided(...paused(1, 500), TIME_IS_UP)],
    ['unknown', 'for just less', undecided(...paused(1, 501), TIME_IS_UP), 'master.runMs'],
    ['unknown', 'interrupted', undecided(INTERRUPTED)],
    ['unknown', 'nobody survived', { lines: [dies('n1'), dies('n2'), dies('n3')] }],
  ]);
});

describe('protocols that answer', () => {
  protocolTable('termination', [
    ['pass', 'another node answers', asked(100, answer(900, 'n2'))],
    ['fail', 'only a liar answers', { ...asked(100, answer(900, 'n3')), ...N3_LIES }, 'n1'],
    ['pass', 'the node crashed with the request', asked(100, dies('n1', 101))],
    ['fail', 'open for half of the time', asked(500, TIME_IS_UP)],
    ['unknown', 'open for just less', asked(501, TIME_IS_UP)],
    ['unknown', 'a request was never sent', asked(undefined)],
    ['unknown', 'there are no requests', { until: 'answered', lines: [] }],
  ]);
});

describe('protocols with answerMs', () => {
  protocolTable('termination', [
    ['pass', 'answered when due', due(answer(150)), 50],
    ['fail', 'just later', due(answer(151)), 'n1', 51],
    ['pass', 'the run ends when it is due', due(endsAfter(150))],
    ['fail', 'it ends just later', due(endsAfter(151))],
    ['pass', 'the node dies when it is due', due(dies('n1', 150), endsAfter(900))],
    ['fail', 'it dies just later', due(dies('n1', 151), endsAfter(900))],
    ['pass', 'answerMs after a fault has healed', due(...paused(150, 200), answer(250))],
    ['fail', 'just later than that', due(...paused(150, 200), answer(251))],
    ['fail', 'the fault began just too late', due(...paused(151, 200), answer(201))],
    ['pass', 'answerMs after another node died', due(dies('n2', 120), answer(170))],
    ['fail', 'just later than the death allows', due(dies('n2', 120), answer(171))],
    ['unknown', 'a lasting fault began when it was due', due(...paused(150), answer(900))],
    ['fail', 'it began just later', due(...paused(151), answer(900))],
    ['unknown', 'code threw when it was due', due(throwsAt('n2', 150), answer(900))],
    ['fail', 'it threw just later', due(throwsAt('n2', 151), answer(900))],
    ['unknown', 'in time, but cut short', due(answer(150), INTERRUPTED)],
  ]);
});

describe('protocols with forMs', () => {
  protocolTable('termination', [
    ['pass', 'the time is over, and nobody decided', { forMs: 900, lines: [endsAfter(900)] }, 900],
    ['unknown', 'master.runMs is shorter', { forMs: 1001, lines: [TIME_IS_UP] }, 'master.runMs'],
    ['unknown', 'nobody survived', { forMs: 900, lines: [dies('n1'), dies('n2'), dies('n3')] }],
  ]);
});
