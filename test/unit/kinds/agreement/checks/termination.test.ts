import { CUT_SHORT } from '../../../../support/texts.ts';
import { describe } from 'mocha';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import {
  declareDead,
  edit,
  interrupt,
  remove,
  renumber,
} from '../../../../support/agreement/doctor.ts';
import { asyncCrash, exactRounds, itJudges } from '../../../../support/agreement/scenarios.ts';

/** n4 stands still after round 1, so that the oracle cannot speak; the others give up in round 4. */
const stuck = (trace: readonly TraceRecord[]): readonly TraceRecord[] =>
  renumber(
    interrupt(trace).flatMap((record) => {
      const { node, kind } = record;
      const unheard = node === 'n4' && (kind === 'decide' || Number(record['round']) > 1);
      if (kind === 'stop' || unheard) return [];
      return [kind === 'decide' ? { ...record, kind: 'exhausted' } : record];
    }),
  );

describe('termination', () => {
  itJudges('termination', 'pass', [
    {
      name: 'all that live have decided',
      from: asyncCrash,
      tells: ['n1', 'n3', 'n4', 'n6', 'n7', 4, 200],
    },
    { name: 'all decide in round R', from: exactRounds, tells: [7] },
    {
      name: 'the run was broken off after all had decided',
      from: asyncCrash,
      doctor: interrupt,
      tells: ['n1', 'n3', 'n4', 'n6', 'n7', 4],
    },
  ]);

  itJudges('termination', 'fail', [
    {
      name: 'a living node never decided',
      from: asyncCrash,
      doctor: (trace) => remove(trace, { node: 'n4', kind: 'decide' }),
      tells: ['n4', 4],
    },
    {
      name: 'a node gave up',
      from: asyncCrash,
      doctor: (trace) =>
        edit(trace, { node: 'n4', kind: 'decide' }, { kind: 'exhausted', round: 4 }),
      tells: ['n4', 200],
    },
    {
      name: 'nodes gave up apart from each other while the oracle waited for another one',
      from: asyncCrash,
      doctor: (trace) =>
        stuck(trace).map((record) =>
          record.kind === 'round' && record.node === 'n1' ? { ...record, value: 9 } : record,
        ),
      tells: ['n1', 'n3', 200],
    },
    {
      name: 'a node decided later than in round R',
      from: exactRounds,
      doctor: (trace) => edit(trace, { node: 'n4', kind: 'decide' }, { round: 8 }),
      tells: ['n4', 8, 7],
    },
  ]);

  itJudges('termination', 'unknown', [
    {
      name: 'the run was broken off before a node had decided',
      from: asyncCrash,
      doctor: (trace) => interrupt(remove(trace, { node: 'n4', kind: 'decide' })),
      tells: ['n4', CUT_SHORT],
    },
    {
      name: 'nodes gave up within epsilon while the oracle waited for another one',
      from: asyncCrash,
      doctor: stuck,
      tells: ['n1', 'n3', 'n6', 'n7', 3, 'n4'],
    },
    {
      name: 'the trace has no end',
      from: asyncCrash,
      doctor: (trace) => remove(remove(trace, { node: 'n4', kind: 'decide' }), { kind: 'end' }),
      tells: ['n4'],
    },
    {
      name: 'deaths from outside took more nodes than f',
      from: asyncCrash,
      doctor: (trace) => declareDead(remove(trace, { node: 'n4', kind: 'decide' }), 'n1', false),
      tells: ['n4', 4, 'n1', 3, 2],
    },
  ]);
});
