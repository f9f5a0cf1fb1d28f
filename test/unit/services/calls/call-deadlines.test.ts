import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../../pkg/core/ids.ts';
import { CallDeadlines } from '../../../../pkg/services/calls/call-deadlines.ts';
import { PendingCalls } from '../../../../pkg/services/calls/pending-calls.ts';
import { Timers } from '../../../../pkg/services/timers.ts';

/**
 * Calls a silent peer and a responsive peer, each with a 1 s timeout, while every timer fires `lateMs` late. Returns
 * the time at which each call expires.
 */
function endsOfCalls(lateMs: number): ReadonlyMap<string, number> {
  let now = 0;
  let pending: { timer: string; at: number } | undefined;
  const timers = new Timers((effect) => {
    if (effect.kind === 'setTimer') pending = { timer: effect.timer, at: now + effect.afterMs };
  });
  const calls = new PendingCalls(0);
  const deadlines = new CallDeadlines(calls, timers, () => millis(now));
  const endedAt = new Map<string, number>();
  for (const peer of ['silent', 'answering'].map(nodeId)) {
    calls.open(peer, calls.nextId(peer), {
      node: { ip: '127.0.0.1', port: 1 },
      target: { service: 's', method: 'm' },
      timeoutMs: millis(1000),
      deadline: millis(1000),
      reply: () => endedAt.set(peer, now),
    });
    deadlines.watch(millis(1000));
  }
  while (pending !== undefined) {
    const { timer, at } = pending;
    [now, pending] = [at + lateMs, undefined];
    deadlines.answerArrived(nodeId('answering'));
    timers.fire(timer);
  }
  return endedAt;
}

describe('CallDeadlines, in a node whose timers are always late', () => {
  it('expires a call to a silent peer on time, but waits an extra minute if the peer is responding to other calls', () => {
    const endedAt = endsOfCalls(20);
    expect(endedAt.get('silent')).to.be.within(1000, 1100);
    expect(endedAt.get('answering')).to.be.within(61_000, 61_100);
  });

  it("extends a silent peer's deadline by at most one second, however late the timer fires", () => {
    expect(endsOfCalls(5000).get('silent')).to.equal(1000 + 5000 + 1000 + 5000);
  });
});
