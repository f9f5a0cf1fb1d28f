import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId, type NodeId } from '../../../../pkg/core/ids.ts';
import { ResponseCollector } from '../../../../pkg/services/rumors/answer-collector.ts';
import {
  PendingRumors,
  type PendingRumor,
} from '../../../../pkg/services/rumors/pending-rumors.ts';

const [A, B, C] = [nodeId('a'), nodeId('b'), nodeId('c')];

interface Collected {
  readonly answers: ResponseCollector;
  /** Each reply's error codes and values, keyed by short ID. */
  readonly replies: [errors: Record<string, unknown>, values: unknown][];
}

function answersOf(from: readonly NodeId[], deadline = 100): Collected {
  const replies: Collected['replies'] = [];
  const answers = new ResponseCollector({
    from: new Map(from.map((id) => [id, `s${id}`])),
    deadline,
    timeoutMs: 50,
    reply: (errors, values) => {
      const failed = Object.entries<{ code: string }>(Object(errors));
      replies.push([Object.fromEntries(failed.map(([sid, { code }]) => [sid, code])), values]);
    },
  });
  return { answers, replies };
}

function pendingRumor(gid: string, direct: Collected, all?: Collected): PendingRumor {
  return { gid, direct: direct.answers, all: all?.answers };
}

describe('ResponseCollector', () => {
  it('replies once when all responses have arrived, or immediately if none are expected', () => {
    expect(answersOf([]).replies).to.deep.equal([[{}, {}]]);
    const { answers, replies } = answersOf([A, B]);
    answers.accept(A, 1);
    answers.accept(C, 3);
    expect(replies).to.deep.equal([]);
    answers.accept(B, 2);
    answers.accept(B, 4);
    answers.failAll('ERR_X', 'late');
    expect(replies).to.deep.equal([[{}, { sa: 1, sb: 2 }]]);
    expect([answers.settled, answers.deadline]).to.deep.equal([true, Infinity]);
  });

  it('accepts a late response from a node that was marked as failed', () => {
    const { answers, replies } = answersOf([A, B, C]);
    answers.fail(A, 'ERR_X', 'gone');
    answers.fail(C, 'ERR_X', 'gone');
    answers.accept(A, 1);
    answers.accept(B, 2);
    expect(replies).to.deep.equal([[{ sc: 'ERR_X' }, { sa: 1, sb: 2 }]]);
  });

  it('waits until the deadline for a node that was added after collection started', () => {
    const { answers, replies } = answersOf([A]);
    answers.expect(B, 'sb');
    answers.accept(A, 1);
    answers.expire(99);
    expect([replies, answers.deadline]).to.deep.equal([[], 100]);
    answers.expire(100);
    expect(replies).to.deep.equal([[{ sb: 'ERR_TIMEOUT' }, { sa: 1 }]]);
  });
});

describe('PendingRumors', () => {
  it('fails a direct send to a lost peer, but keeps waiting for its delivery receipt unless isFinal is set', () => {
    const pending = new PendingRumors();
    const [direct, all] = [answersOf([A]), answersOf([A, B])];
    pending.add('x:1', pendingRumor('g', direct, all));
    pending.peerLost(A, 'no route', false);
    expect(direct.replies).to.deep.equal([[{ sa: 'ERR_UNREACHABLE' }, {}]]);
    pending.acked('x:1', B, true);
    expect(all.replies).to.deep.equal([]);
    pending.acked('x:1', A, true);
    expect(all.replies).to.deep.equal([[{}, { sa: true, sb: true }]]);
    const [other, others] = [answersOf([A]), answersOf([A, B])];
    pending.add('x:2', pendingRumor('g', other, others));
    pending.peerLost(A, 'no route', true);
    pending.acked('x:2', B, false);
    expect(others.replies).to.deep.equal([[{ sa: 'ERR_UNREACHABLE' }, { sb: true }]]);
  });

  it('applies a membership change only to rumors in the affected group', () => {
    const pending = new PendingRumors();
    const [one, other] = [answersOf([A, B]), answersOf([A, B])];
    pending.add('x:1', pendingRumor('g', answersOf([]), one));
    pending.add('x:2', pendingRumor('h', answersOf([]), other));
    pending.peerLeft('g', A);
    pending.peerJoined('g', C, 'sc');
    for (const id of ['x:1', 'x:2']) pending.acked(id, B, true);
    expect([one.replies, other.replies]).to.deep.equal([[], []]);
    pending.acked('x:1', C, true);
    pending.acked('x:2', A, true);
    expect(one.replies).to.deep.equal([[{ sa: 'ERR_LEFT' }, { sb: true, sc: true }]]);
    expect(other.replies).to.deep.equal([[{}, { sa: true, sb: true }]]);
  });

  it('fails a pending rumor at its deadline or when the node stops', () => {
    const pending = new PendingRumors();
    const [direct, all] = [answersOf([A], 10), answersOf([A], 20)];
    pending.add('x:1', pendingRumor('g', direct, all));
    expect(pending.nextDeadline).to.equal(10);
    pending.expire(10);
    expect(direct.replies).to.deep.equal([[{ sa: 'ERR_TIMEOUT' }, {}]]);
    expect(pending.nextDeadline).to.equal(20);
    pending.stopped();
    expect(all.replies).to.deep.equal([[{ sa: 'ERR_STOPPED' }, {}]]);
    expect(pending.nextDeadline).to.equal(Infinity);
  });

  it('times out the oldest rumor when more than 4,096 are pending', () => {
    const pending = new PendingRumors();
    const collected = Array.from({ length: 4097 }, () => answersOf([A]));
    for (const [i, all] of collected.entries())
      pending.add(`x:${i}`, pendingRumor('g', answersOf([]), all));
    expect(collected[0]?.replies).to.deep.equal([[{ sa: 'ERR_TIMEOUT' }, {}]]);
    for (const { replies } of collected.slice(1)) expect(replies).to.deep.equal([]);
  });
});
