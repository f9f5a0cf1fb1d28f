import { describe } from 'mocha';
import {
  countsOf,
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

const lied = (lies: number): ProtocolRun => ({
  ...N3_BYZANTINE,
  lines: [countsOf('n1'), countsOf('n2'), countsOf('n3', { view: { lies } })],
});

describe('built-in protocol checks', () => {
  protocolTable('no-errors', [
    ['pass', 'no node throws', { lines: [] }],
    ['fail', 'one node throws', { lines: [throwsAt('n2', 5)] }, 'n2', 'oops'],
    ['fail', 'a Byzantine node throws', { ...N3_BYZANTINE, lines: [throwsAt('n3', 5)] }],
    [
      'unknown',
      'a program may have failed for lack of CPU time',
      { lines: [throwsAt('n2', 5, true)] },
    ],
    ['unknown', 'the run is interrupted', { lines: [INTERRUPTED] }],
  ]);

  const lines: Line[] = [['n3', 'differs', { on: 'start', once: 'heads', again: 'tails' }]];
  protocolTable('determinism', [
    ['pass', 'both copies of every node behave the same', { lines: [] }],
    ['fail', "a node's two copies diverge", { lines }, 'n3', 'heads', 'tails'],
    ['pass', "only a Byzantine node's two copies diverge", { ...N3_BYZANTINE, lines }],
    ['skipped', 'protocol.twice is off', { twice: false, lines: [] }],
  ]);

  const restart: Line[] = [...faultOf('restart', 'n3', 10, 20), ['n3', 'resume', {}, 20]];
  const decidesAgain = (value: number[]): ProtocolRun => ({
    lines: [decides('n3', [1], 9), ...restart, decides('n3', value, 21)],
  });
  protocolTable('integrity', [
    ['pass', 'a node makes the same decision after a restart', decidesAgain([1])],
    ['fail', 'a node changes its decision after a restart', decidesAgain([2]), 'n3', 9, 21],
    [
      'pass',
      "a node doesn't decide again after a restart",
      { lines: [decides('n3', 1, 9), ...restart] },
    ],
    [
      'absent',
      'a node makes its first decision after a restart',
      { lines: [...restart, decides('n3', 1, 21)] },
    ],
    [
      'absent',
      'only a Byzantine node changes its decision',
      { ...N3_BYZANTINE, ...decidesAgain([2]) },
    ],
  ]);

  protocolTable('crash-budget', [
    ['pass', 'f nodes crash and another restarts', { lines: [crashLine('n1'), ...restart] }],
    [
      'pass',
      'f nodes crash and another is still restarting',
      { lines: [crashLine('n1'), ...faultOf('restart', 'n3', 10)] },
    ],
    ['skipped', 'f + 1 nodes crash as planned', { lines: [crashLine('n1'), crashLine('n2')] }],
    [
      'unknown',
      'an unplanned crash brings the total to f + 1',
      { lines: [crashLine('n1'), crashLine('n2', 0, false)] },
    ],
    [
      'pass',
      'the Byzantine node is killed',
      { ...N3_BYZANTINE, lines: [crashLine('n3', 0, false)] },
    ],
    [
      'unknown',
      'an honest node is killed while f nodes are Byzantine',
      { ...N3_BYZANTINE, lines: [crashLine('n2', 0, false)] },
    ],
  ]);

  protocolTable('lies', [
    ['pass', 'a Byzantine node forges one message', lied(1)],
    [
      'unknown',
      'the Byzantine node never forges a message',
      lied(0),
      'n3',
      'faults.liars.strategy',
    ],
    [
      'unknown',
      "the Byzantine node doesn't report its message counts",
      { ...N3_BYZANTINE, lines: [] },
    ],
    ['absent', 'there are no Byzantine nodes', { lines: [] }],
  ]);
});
