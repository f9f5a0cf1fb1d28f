import { describe } from 'mocha';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { edit, find } from '../../../../support/agreement/doctor.ts';
import { graphRounds, itJudges } from '../../../../support/agreement/scenarios.ts';

const N3_ROUND_3 = { node: 'n3', kind: 'round', round: 3 };

type Pair = readonly [from: string, value: string];

/** Edits the values that n3 used in round 2: its own, and the ones from n7, n1, and n2. */
function relist(
  trace: readonly TraceRecord[],
  change: (heard: readonly Pair[]) => readonly Pair[],
): TraceRecord[] {
  return edit(trace, N3_ROUND_3, ({ heard }) => ({ heard: change(heard as readonly Pair[]) }));
}

describe('the integrity check on a graph', () => {
  itJudges('integrity', 'pass', [
    { name: 'nodes receive values only from their neighbors', from: graphRounds, tells: [78] },
  ]);

  itJudges('integrity', 'fail', [
    {
      name: "a node uses a value from a node that isn't its in-neighbor",
      from: graphRounds,
      doctor: (trace) => {
        const value = find(trace, { node: 'n4', kind: 'round', round: 2 })['value'] as string;
        return relist(trace, (heard) =>
          heard.map((pair): Pair => (pair[0] === 'n1' ? ['n4', value] : pair)),
        );
      },
      tells: ['n3', 2, 'n4'],
    },
    {
      name: "a node omits a neighbor's value",
      from: graphRounds,
      doctor: (trace) => relist(trace, (heard) => heard.filter(([from]) => from !== 'n1')),
      tells: ['n3', 2, 3, 4],
    },
    {
      name: "a node's new value doesn't match the rule's result",
      from: graphRounds,
      doctor: (trace) => edit(trace, N3_ROUND_3, { value: '1/3' }),
      tells: ['n3', '1/3', 3, 'iabc', '27/80'],
    },
  ]);
});
