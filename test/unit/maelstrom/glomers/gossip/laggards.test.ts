import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../../../pkg/core/ids.ts';
import type { IdSpan } from '../../../../../pkg/algorithms/gossip/reliable/id-spans.ts';
import { LaggardDetector } from '../../../../../pkg/maelstrom/glomers/gossip/laggards.ts';

const N1 = nodeId('n1');

/**
 * Returns the times at which a node sends its digest to n1. The node has rumors 1 through 10, while each batch from n1
 * reports that n1 has rumors 1 through `hasOf(now)`.
 */
function digestTimes(forMs: number, everyMs: number, hasOf: (now: number) => number): number[] {
  const clock = { now: millis(0) };
  const digest: IdSpan[] = [{ origin: 'n2', runs: [1, 10] }];
  const laggards = new LaggardDetector(clock, { digest });
  const times: number[] = [];
  for (let now = 0; now <= forMs; now += everyMs) {
    clock.now = millis(now);
    const batch = {
      messages: [],
      has: [{ origin: 'n2', runs: [1, hasOf(now)] }],
    };
    if (laggards.shouldSendDigest(N1, batch)) times.push(now);
  }
  return times;
}

describe('LaggardDetector', () => {
  it('sends a digest when a peer lacks a value that this node has had for a second', () => {
    expect(digestTimes(2000, 500, () => 9)).to.deep.equal([1000, 2000]);
    expect(digestTimes(5000, 500, () => 10)).to.deep.equal([]);
  });

  it('backs off exponentially when a peer never catches up', () => {
    expect(digestTimes(40_000, 500, () => 9)).to.deep.equal([
      1000, 2000, 4000, 8000, 16_000, 32_000,
    ]);
  });

  it('resets the backoff after a peer catches up', () => {
    expect(digestTimes(8000, 500, (now) => (now === 5000 ? 10 : 9))).to.deep.equal([
      1000, 2000, 4000, 5500, 6500,
    ]);
  });
});
