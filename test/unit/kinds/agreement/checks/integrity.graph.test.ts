import { describe } from 'mocha';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { edit, find } from '../../../../support/agreement/doctor.ts';
import { graphRounds, itJudges } from '../../../../support/agreement/scenarios.ts';

const N3_ROUND_3 = { node: 'n3', kind: 'round', round: 3 };

type Pair = readonly [from: string, value: string];

/** Changes the list of what n3 heard of n7, n1 and n2, and itself, in round 2. */
function relist(
  trace: readonly TraceRecord[],
  change: (heard: readonly Pair[]) => readonly Pair[],
): TraceRecord[] {
  return edit(trace, N3_ROUND_3, ({ heard }) => ({ heard: change(heard as readonly Pair[]) }));
}

describe('integrity on a graph', () => {
  itJudges('integrity', 'pass', [
    { name: 'nodes hear their neighbours only', from: graphRounds, tells: [78] },
  ]);

  itJudges('integrity', 'fail', [
    {
      name: 'a node is heard that does not speak to this one',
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
      name: 'a neighbour is left out',
      from: graphRounds,
      doctor: (trace) => relist(trace, (heard) => heard.filter(([from]) => from !== 'n1')),
      tells: ['n3', 2, 3, 4],
    },
    {
      name: 'a value is not what the rule makes of it',
      from: graphRounds,
      doctor: (trace) => edit(trace, N3_ROUND_3, { value: '1/3' }),
      tells: ['n3', '1/3', 3, 'iabc', '27/80'],
    },
  ]);
});
