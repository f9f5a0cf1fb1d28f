import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { declareDead, edit, remove } from '../../../../support/agreement/doctor.ts';
import { expectMentions } from '../../../../support/facts.ts';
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

/** Raises n3's sent count by `by` messages, and marks `copies` of them as network duplicates. */
const sentMore =
  (by: number, copies = 0) =>
  (trace: readonly TraceRecord[]): TraceRecord[] =>
    edit(trace, COUNTS_OF_3, ({ sent }) => ({
      sent: Number(sent) + by,
      duplicatedByFault: copies,
    }));

describe('the messages check', () => {
  itJudges('messages', 'pass', [
    {
      name: 'every node sends exactly as many messages as the bound allows',
      from: exactRounds,
      tells: [42, 7],
    },
    {
      name: 'two nodes crash and send fewer messages',
      from: asyncCrash,
      tells: [42],
    },
    { name: "nodes announce that they're halting", from: localHalts, tells: [42] },
    {
      name: "a node exceeds the bound in a run with Byzantine nodes, where the bound doesn't apply",
      from: graphRounds,
      doctor: sentMore(100),
      tells: [21],
    },
    {
      name: 'a node exceeds the bound on a lossy network, where retransmissions are allowed',
      from: exactRounds,
      doctor: sentMore(100),
      plan: { resendMs: planOf({ inputs: [0] }).roundMs },
      tells: [42],
    },
    {
      name: 'the extra messages are network duplicates',
      from: exactRounds,
      doctor: sentMore(3, 3),
      tells: [42],
    },
  ]);

  itJudges('messages', 'fail', [
    {
      name: 'a node sends one message too many',
      from: exactRounds,
      doctor: sentMore(1),
      tells: ['n3', 43, 6, 42, 7],
    },
    {
      name: 'a node exceeds the bound even after allowing for its halt announcements',
      from: localHalts,
      doctor: sentMore(100),
      tells: ['n3', 6, 84, 13],
    },
    {
      name: 'a node exceeds the bound on a graph with no Byzantine nodes',
      from: graphRounds,
      plan: { liars: [] },
      doctor: sentMore(100),
      tells: ['n3', 3, 45, 15],
    },
  ]);

  itJudges('messages', 'unknown', [
    {
      name: 'a killed node may have reached a later round than its trace shows',
      from: exactRounds,
      doctor: (trace) =>
        sentMore(1)(declareDead(remove(trace, { node: 'n1', kind: 'counts' }), 'n1', false)),
      tells: ['n3', 43, 'n1'],
    },
  ]);

  it('fails when a node sends every message twice', () => {
    const plan = planOf({ inputs: [0.3, 0.4, 0.5, 0.9, 0.1], stop: 'rounds' });
    const { records } = memoryRun({
      plan,
      seed: 1,
      wrap: (honest, id) => (id === nodeId('n2') ? MUTANTS.tellsEverythingTwice(id, plan) : honest),
    });
    const { verdict, detail } = finding('messages', plan, records);
    expect(verdict).to.equal('fail');
    expectMentions(detail, 'n2', 4);
  });
});
