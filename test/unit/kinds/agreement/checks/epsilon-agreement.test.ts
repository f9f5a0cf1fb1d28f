import { INCOMPLETE_RUN_TEXT } from '../../../../support/texts.ts';
import { describe } from 'mocha';
import {
  declareDead,
  edit,
  insert,
  interrupt,
  remove,
} from '../../../../support/agreement/doctor.ts';
import {
  asyncCrash,
  exactRounds,
  itJudges,
  syncCrash,
} from '../../../../support/agreement/scenarios.ts';

const DECISIONS = ['n1', 'n3', 'n4', 'n6', 'n7'];

describe('the epsilon-agreement check', () => {
  itJudges('epsilon-agreement', 'pass', [
    {
      name: 'all decisions are within epsilon',
      from: asyncCrash,
      tells: [5, 0.001],
    },
    {
      name: 'decisions are exactly epsilon apart',
      from: exactRounds,
      doctor: (trace) =>
        ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'].reduce(
          (t, node, index) =>
            edit(t, { node, kind: 'decide' }, { value: index % 2 === 0 ? '1/2' : '501/1000' }),
          trace,
        ),
      tells: [7, 0.001],
    },
  ]);

  itJudges('epsilon-agreement', 'fail', [
    {
      name: 'two decisions are more than epsilon apart',
      from: asyncCrash,
      doctor: (trace) => edit(trace, { node: 'n4', kind: 'decide' }, { value: 0.4961 }),
      tells: ['n1', 'n4', '0.4961', 0.00103827, 0.001],
    },
    {
      name: 'epsilon is exceeded by a margin too small for a double to represent',
      from: exactRounds,
      doctor: (trace) =>
        ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'].reduce<ReturnType<typeof edit>>(
          (t, node, index) =>
            edit(
              t,
              { node, kind: 'decide' },
              { value: index === 0 ? `1/2` : `501${'0'.repeat(30)}1/1${'0'.repeat(34)}` },
            ),
          [...trace],
        ),
      tells: ['n1', '1/2', 'n7', 0.001],
    },
    {
      name: 'a node decides on an outlying value and then crashes',
      from: asyncCrash,
      doctor: (trace) =>
        insert(
          trace,
          { node: 'n5', kind: 'round', round: 3 },
          { kind: 'decide', round: 2, value: 0.4 },
        ),
      tells: ['n5', 0.4],
    },
  ]);

  itJudges('epsilon-agreement', 'unknown', [
    {
      name: 'the run is interrupted before every node decides',
      from: asyncCrash,
      doctor: (trace) => interrupt(remove(trace, { node: 'n4', kind: 'decide' })),
      tells: ['n4', INCOMPLETE_RUN_TEXT],
    },
    {
      name: 'no node decides',
      from: asyncCrash,
      doctor: (trace) =>
        DECISIONS.reduce((t, node) => remove(t, { node, kind: 'decide' }), [...trace]),
    },
    {
      name: 'unplanned crashes exceed the fault budget',
      from: asyncCrash,
      doctor: (trace) =>
        declareDead(edit(trace, { node: 'n4', kind: 'decide' }, { value: 0.6 }), 'n1', false),
      tells: ['n4', 0.6, 'n1', 3, 2],
    },
    {
      name: 'a message takes longer than a synchronous round',
      from: syncCrash,
      doctor: (trace) =>
        edit(
          insert(
            trace,
            { node: 'n1', kind: 'round', round: 0 },
            { kind: 'missing', round: 0, from: ['n3'] },
          ),
          { node: 'n4', kind: 'decide' },
          { value: '1/2' },
        ),
      tells: ['n4', 'n1', 'n3'],
    },
  ]);
});
