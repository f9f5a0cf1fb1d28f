import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { declareDead, edit, remove } from '../../../../support/agreement/doctor.ts';
import { expectTold } from '../../../../support/facts.ts';
import { memoryRun } from '../../../../support/experiments/memory-run.ts';
import { MUTANTS } from '../../../../support/agreement/mutants.ts';
import { planOf } from '../../../../support/agreement/plans.ts';
import {
  asyncCrash,
  exactRounds,
  finding,
  graphRounds,
  itJudges,
  localHalts,
} from '../../../../support/agreement/scenarios.ts';

const COUNTS_OF_3 = { node: 'n3', kind: 'counts' };

/** n3 claims to have sent so many more, copies by a fault among them. */
const sentMore =
  (by: number, copies = 0) =>
  (trace: readonly TraceRecord[]): TraceRecord[] =>
    edit(trace, COUNTS_OF_3, ({ sent }) => ({
      sent: Number(sent) + by,
      duplicatedByFault: copies,
    }));

describe('messages', () => {
  itJudges('messages', 'pass', [
    {
      name: 'everybody sent as much as the formula says',
      from: exactRounds,
      tells: [42, 7],
    },
    {
      name: 'two nodes die, and send less',
      from: asyncCrash,
      tells: [42],
    },
    { name: 'nodes halt, and say so', from: localHalts, tells: [42] },
    {
      name: 'liars send more',
      from: graphRounds,
      doctor: sentMore(100),
      tells: [21],
    },
    {
      name: 'more was sent on a network that may lose messages',
      from: exactRounds,
      doctor: sentMore(100),
      plan: { resendMs: planOf({ inputs: [0] }).roundMs },
      tells: [42],
    },
    {
      name: 'what is too much are copies by a fault',
      from: exactRounds,
      doctor: sentMore(3, 3),
      tells: [42],
    },
  ]);

  itJudges('messages', 'fail', [
    {
      name: 'one message is too much',
      from: exactRounds,
      doctor: sentMore(1),
      tells: ['n3', 43, 6, 42, 7],
    },
    {
      name: 'a node says more than one word on halting',
      from: localHalts,
      doctor: sentMore(100),
      tells: ['n3', 6, 84, 13],
    },
    {
      name: 'the liars are none',
      from: graphRounds,
      plan: { liars: [] },
      doctor: sentMore(100),
      tells: ['n3', 3, 45, 15],
    },
  ]);

  itJudges('messages', 'unknown', [
    {
      name: 'a node that was killed may have been further',
      from: exactRounds,
      doctor: (trace) =>
        sentMore(1)(declareDead(remove(trace, { node: 'n1', kind: 'counts' }), 'n1', false)),
      tells: ['n3', 43, 'n1'],
    },
  ]);

  it('catches a node that says everything twice', () => {
    const plan = planOf({ inputs: [0.3, 0.4, 0.5, 0.9, 0.1], stop: 'rounds' });
    const { records } = memoryRun({
      plan,
      seed: 1,
      wrap: (honest, id) => (id === nodeId('n2') ? MUTANTS.tellsEverythingTwice(id, plan) : honest),
    });
    const { verdict, detail } = finding('messages', plan, records);
    expect(verdict).to.equal('fail');
    expectTold(detail, 'n2', 4);
  });
});
