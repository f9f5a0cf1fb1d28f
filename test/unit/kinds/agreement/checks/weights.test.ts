import { describe } from 'mocha';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { edit, insert, remove } from '../../../../support/agreement/doctor.ts';
import { delphiRounds, itJudges } from '../../../../support/agreement/scenarios.ts';

type Pair = readonly [checkpoint: string, weight: string];

/** Changes the weights that n3 held at the start of a round. */
function reweigh(
  trace: readonly TraceRecord[],
  round: number,
  change: (weights: readonly Pair[]) => readonly Pair[],
): TraceRecord[] {
  return edit(trace, { node: 'n3', kind: 'weights', round }, ({ weights }) => ({
    weights: change(weights as readonly Pair[]),
  }));
}

describe('the integrity check on Delphi weights', () => {
  itJudges('integrity', 'pass', [
    { name: 'every node follows the algorithm', from: delphiRounds, tells: [36] },
  ]);

  itJudges('integrity', 'fail', [
    {
      name: "a node's value doesn't match its weights",
      from: delphiRounds,
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 2 }, { value: '1/3' }),
      tells: ['n3', '1/3', 2, '1/2'],
    },
    {
      name: "a weight can't be derived from the previous round's weights",
      from: delphiRounds,
      doctor: (trace) => reweigh(trace, 2, (weights) => [...weights, ['9:40', '1/4']]),
      tells: ['n3', '9:40', '1/4', 2, 1],
    },
    {
      name: 'a node records no weights for a round',
      from: delphiRounds,
      doctor: (trace) => remove(trace, { node: 'n3', kind: 'weights', round: 2 }),
      tells: ['n3', 2],
    },
  ]);

  itJudges('integrity', 'unknown', [
    {
      name: 'a record contains malformed weights',
      from: delphiRounds,
      doctor: (trace) =>
        insert(trace, { node: 'n3', kind: 'weights', round: 2 }, { weights: [['x', '1/2']] }),
      tells: ['n3', 4],
    },
  ]);
});

describe('the contraction check on Delphi weights', () => {
  itJudges('contraction', 'pass', [
    {
      name: 'weights are exactly 1/4 apart after two halvings',
      from: delphiRounds,
      doctor: (trace) => reweigh(trace, 2, (weights) => [...weights, ['9:40', '1/4']]),
    },
  ]);

  itJudges('contraction', 'fail', [
    {
      name: 'weights are 1/3 apart after two halvings',
      from: delphiRounds,
      doctor: (trace) => reweigh(trace, 2, (weights) => [...weights, ['9:40', '1/3']]),
      tells: [2, '9:40', '1/3', 'async-delphi', 0.25],
    },
    {
      name: 'weights are just over 1/4 apart after two halvings',
      from: delphiRounds,
      doctor: (trace) => reweigh(trace, 2, (weights) => [...weights, ['9:40', '257/1024']]),
    },
  ]);
});
