import { expect } from 'chai';
import { describe, it } from 'mocha';
import { BounceDetector } from '../../../../pkg/maelstrom/workbench/bounce-detector.ts';

/**
 * Calls `first`, then simulates n1 sending an initial message and another message 1 ms after each of 50 deliveries.
 * Returns the node that the detector reports, if any.
 */
function bouncingNodeAfter(first: (detector: BounceDetector) => void) {
  const detector = new BounceDetector();
  first(detector);
  detector.recordSend('n1', 'gossip', 100);
  for (let at = 200; at <= 5100; at += 100) {
    detector.recordDelivery('n1', true, at - 1);
    detector.recordSend('n1', 'gossip', at);
  }
  return detector.bouncingNode(5150, true);
}

describe('BounceDetector', () => {
  it('reports a node when a request triggers an endless exchange of messages', () => {
    expect(bouncingNodeAfter((detector) => detector.recordDelivery('n1', false, 100))).to.equal(
      'n1',
    );
  });

  it("doesn't report a node whose periodic messages happen to be sent right after each delivery", () => {
    expect(bouncingNodeAfter(() => undefined)).to.equal(undefined);
  });
});
