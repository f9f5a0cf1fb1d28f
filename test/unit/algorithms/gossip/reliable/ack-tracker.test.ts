import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { AckTracker } from '../../../../../pkg/algorithms/gossip/reliable/ack-tracker.ts';

const [A, B, C] = [nodeId('a'), nodeId('b'), nodeId('c')];
const name = (counter: number) => ({ origin: 'o', counter });
const settings = { askMs: 100, askMsMax: 800, asksMax: 2 };

/** Takes the ack requests due at `now`, and formats each as the peer followed by its rumor counters. */
const due = (receipts: AckTracker, now: number) =>
  receipts
    .takeDueRequests(now)
    .map(({ to, names }) => [to, ...names.map(({ counter }) => counter)].join(' '));

describe('AckTracker', () => {
  it('marks a rumor complete when every peer has acknowledged it, counting each peer once', () => {
    const receipts = new AckTracker(settings);
    receipts.expect(name(1), [A, B], 0);
    expect(receipts.recordAck('o:1', A, 1)).to.deep.equal({ news: true, complete: false });
    expect(receipts.recordAck('o:1', A, 1)).to.deep.equal({ news: false, complete: false });
    expect(receipts.recordAck('o:1', C, 1)).to.deep.equal({ news: false, complete: false });
    expect(receipts.recordAck('o:1', B, 1)).to.deep.equal({ news: true, complete: true });
    expect(receipts.recordAck('o:1', B, 1)).to.deep.equal({ news: false, complete: false });
    expect(receipts.size).to.equal(0);
  });

  it('requests a missing ack with capped exponential backoff', () => {
    const receipts = new AckTracker(settings);
    receipts.expect(name(1), [A], 0);
    const asked: number[] = [];
    for (let now = 0; now < 3000; now += 10) if (due(receipts, now).length > 0) asked.push(now);
    expect(asked).to.deep.equal([100, 200, 400, 800, 1600, 2400]);
  });

  it("resets a peer's backoff when the peer acknowledges one of its pending rumors", () => {
    const receipts = new AckTracker(settings);
    for (const counter of [1, 2]) receipts.expect(name(counter), [A], 0);
    for (const now of [100, 200, 400, 800]) expect(due(receipts, now)).to.deep.equal(['a 1 2']);
    receipts.recordAck('o:1', A, 810);
    expect(due(receipts, 900)).to.deep.equal([]);
    expect(due(receipts, 910)).to.deep.equal(['a 2']);
  });

  it("resets a peer's backoff when the peer is marked alive", () => {
    const receipts = new AckTracker(settings);
    receipts.expect(name(1), [A], 0);
    for (const now of [100, 200, 400, 800]) expect(due(receipts, now)).to.deep.equal(['a 1']);
    receipts.markAlive(A, 810);
    receipts.markAlive(B, 810);
    expect(due(receipts, 900)).to.deep.equal([]);
    expect(due(receipts, 910)).to.deep.equal(['a 1']);
  });

  it("postpones requesting a rumor's missing acks while other acks for it are still arriving", () => {
    const receipts = new AckTracker(settings);
    receipts.expect(name(1), [A, B], 0);
    receipts.recordAck('o:1', A, 90);
    expect(due(receipts, 114)).to.deep.equal([]);
    expect(due(receipts, 300)).to.deep.equal(['b 1']);
  });

  it('waits longer before requesting an ack when acks are usually slow', () => {
    const receipts = new AckTracker(settings);
    for (let counter = 1; counter <= 50; counter++) {
      receipts.expect(name(counter), [A], 1000 * counter);
      receipts.recordAck(`o:${counter}`, A, 1000 * counter + 200);
    }
    receipts.expect(name(51), [A], 100_000);
    // The tracker waits three times the median ack delay (200 ms here), which it estimates to within a factor of 1.25.
    expect(due(receipts, 100_000 + (3 * 200) / 1.25 - 1)).to.deep.equal([]);
    expect(due(receipts, 100_000 + 3 * 200 * 1.25 + 1)).to.deep.equal(['a 51']);
  });

  it("doesn't increase its ack timeout when acks arrive only after being requested", () => {
    const receipts = new AckTracker(settings);
    for (let counter = 1; counter <= 100; counter++) {
      const bornAt = 10_000 * counter;
      receipts.expect(name(counter), [A], bornAt);
      expect(due(receipts, bornAt + 100), `rumor ${counter}`).to.deep.equal([`a ${counter}`]);
      receipts.recordAck(`o:${counter}`, A, bornAt + 105);
    }
  });

  it("doesn't increase its ack timeout when only a minority of acks are slow", () => {
    const receipts = new AckTracker(settings);
    const peers = Array.from({ length: 100 }, (_, i) => nodeId(`p${i}`));
    for (let counter = 1; counter <= 10; counter++) {
      receipts.expect(name(counter), peers, 0);
      for (const [i, peer] of peers.entries()) {
        receipts.recordAck(`o:${counter}`, peer, i < 60 ? 15 : 2000);
      }
    }
    receipts.expect(name(11), [A], 10_000);
    expect(due(receipts, 10_099)).to.deep.equal([]);
    expect(due(receipts, 10_100)).to.deep.equal(['a 11']);
  });

  it('sends requests to at most asksMax peers at a time', () => {
    const receipts = new AckTracker(settings);
    receipts.expect(name(1), [A, B, C], 0);
    expect(due(receipts, 100)).to.deep.equal(['a 1', 'b 1']);
    expect(due(receipts, 110)).to.deep.equal(['c 1']);
    expect(due(receipts, 120)).to.deep.equal([]);
  });

  it('stops expecting acks from peers that leave, and expects them from peers that join', () => {
    const receipts = new AckTracker(settings);
    receipts.expect(name(1), [A, B], 0);
    receipts.expect(name(2), [A, B], 0);
    receipts.recordAck('o:1', A, 1);
    expect(receipts.changePeers([B], [])).to.deep.equal(['o:1']);
    expect(receipts.changePeers([], [C])).to.deep.equal([]);
    expect(receipts.changePeers([A], [])).to.deep.equal([]);
    expect(receipts.recordAck('o:2', C, 2)).to.deep.equal({ news: true, complete: true });
  });

  it('keeps a rumor pending when a peer joins just as the last outstanding peer leaves', () => {
    const receipts = new AckTracker(settings);
    receipts.expect(name(1), [A], 0);
    expect(receipts.changePeers([A], [B])).to.deep.equal([]);
    expect(receipts.size).to.equal(1);
  });

  it('stops tracking rumors that are no longer stored', () => {
    const receipts = new AckTracker(settings);
    for (const counter of [1, 2]) receipts.expect(name(counter), [A], 0);
    receipts.giveUp((id) => id === 'o:2');
    expect(receipts.size).to.equal(1);
    expect(due(receipts, 100)).to.deep.equal(['a 2']);
  });
});
