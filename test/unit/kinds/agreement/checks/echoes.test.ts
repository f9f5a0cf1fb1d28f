import { describe } from 'mocha';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { edit, find, insert, remove } from '../../../../support/agreement/doctor.ts';
import { binaryRounds, itJudges } from '../../../../support/agreement/scenarios.ts';

type Pair = readonly [from: string, value: string];

const N1_ROUND_1 = { node: 'n1', kind: 'round', round: 1 };

/** Edits the list of echoes that n1 used to finish round 0. */
function relist(
  trace: readonly TraceRecord[],
  change: (heard: readonly Pair[]) => readonly Pair[],
): TraceRecord[] {
  return edit(trace, N1_ROUND_1, ({ heard }) => ({ heard: change(heard as readonly Pair[]) }));
}

describe('the integrity check for echo rounds', () => {
  itJudges('integrity', 'pass', [
    { name: 'every round ends with a quorum of echoes', from: binaryRounds, tells: [60] },
  ]);

  itJudges('integrity', 'fail', [
    {
      name: 'too few nodes echo a value',
      from: binaryRounds,
      doctor: (trace) => relist(trace, (heard) => heard.slice(0, 4)),
      tells: ['n1', 0, 4, 5],
    },
    {
      name: 'a sender is counted twice',
      from: binaryRounds,
      doctor: (trace) => relist(trace, (heard) => [...heard, heard[0]!]),
      tells: ['n1', 0],
    },
    {
      name: 'a round ends with more than two distinct values',
      from: binaryRounds,
      doctor: (trace) => relist(trace, (heard) => [...heard, ['n7', '7'], ['n7', '1/2']]),
      tells: ['n1', 0, 4],
    },
    {
      name: 'an echo comes from an unknown node',
      from: binaryRounds,
      doctor: (trace) =>
        relist(trace, ([[, value] = ['', ''], ...rest]) => [['n9', value], ...rest]),
      tells: ['n1', 0, 'n9'],
    },
    {
      name: "a node's new value doesn't follow from the echoed values",
      from: binaryRounds,
      doctor: (trace) => edit(trace, N1_ROUND_1, { value: '1/3' }),
      tells: ['n1', '1/3', 1, 'midpoint', '1/2'],
    },
    {
      name: 'a quorum includes an ECHO2 message that was never sent',
      from: binaryRounds,
      doctor: (trace) => {
        const value = find(trace, { node: 'n2', kind: 'echo2', round: 1 })['value'];
        const other = value === '0' ? '1' : '0';
        return edit(trace, { node: 'n2', kind: 'echo2', round: 1 }, { value: other });
      },
      tells: ['n1', 1, 'ECHO2', 'n2'],
    },
    {
      name: 'a quorum includes an ECHO message that was never sent',
      from: binaryRounds,
      doctor: (trace) => remove(trace, { node: 'n2', kind: 'echo', round: 0 }),
      tells: ['n1', 0, 'ECHO', 'n2'],
    },
    {
      name: 'a node sends ECHO2 twice in one round',
      from: binaryRounds,
      doctor: (trace) => insert(trace, { node: 'n1', kind: 'echo2', round: 0 }, {}),
      tells: ['n1', 0, 'ECHO2'],
    },
  ]);
});
