import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { FRAME } from '../../../pkg/net/frames.ts';
import { Inbound, type InboundOptions } from '../../../pkg/net/inbound.ts';
import { DEFAULT_LIMITS } from '../../../pkg/net/limits.ts';

/** Receives a frame with a one-byte body on the given channel. */
const take = (inbound: Inbound, channel: number): void =>
  inbound.receiveData(FRAME.data, Uint8Array.of(channel, 7), 0, 2);

const OPTIONS: InboundOptions = {
  peer: nodeId('n1'),
  limits: DEFAULT_LIMITS,
  receivers: [undefined, { open: true, receive: () => undefined }],
  ackDue: () => undefined,
};

describe('Inbound', () => {
  it("doesn't acknowledge a held frame or any later frame until the held frame is released", () => {
    let delivered = 0;
    const receiver = (open: boolean): { open: boolean; receive: () => void } => ({
      open,
      receive: () => (delivered += 1),
    });
    const receivers = [receiver(false), receiver(true)] as const;
    const inbound = new Inbound({ ...OPTIONS, receivers });
    for (const channel of [1, 0, 1]) take(inbound, channel);
    expect([delivered, inbound.received, inbound.takeAckCount()]).to.deep.equal([2, 3, 1]);
    receivers[0].open = true;
    inbound.release();
    expect([delivered, inbound.received, inbound.takeAckCount()]).to.deep.equal([3, 3, 3]);
    inbound.stop();
  });

  it("sends an acknowledgment before unacknowledged frames can fill the sender's queue", () => {
    for (const [queueBytesMax, frames] of [
      [1024, 256 / 7],
      [65_536, 16_384 / 7],
      [2 ** 30, DEFAULT_LIMITS.ackFrames],
    ] as const) {
      const due: number[] = [];
      const limits = { ...DEFAULT_LIMITS, queueBytesMax };
      const ackDue = (): unknown => due.push(inbound.received);
      const inbound = new Inbound({ ...OPTIONS, limits, ackDue });
      for (let taken = 0; taken < DEFAULT_LIMITS.ackFrames; taken++) take(inbound, 1);
      // Each frame from `take` is 7 bytes, including its header.
      expect(due[0], `a queue of ${queueBytesMax} bytes`).to.equal(Math.ceil(frames));
      inbound.stop();
    }
  });

  it('piggybacks an acknowledgment only after ackPiggybackMs, but sends one immediately on ackNow()', () => {
    for (const [ackPiggybackMs, shouldPiggyback] of [
      [0, true],
      [60_000, false],
    ] as const) {
      let due = 0;
      const inbound = new Inbound({
        ...OPTIONS,
        limits: { ...DEFAULT_LIMITS, ackPiggybackMs },
        ackDue: () => (due += 1),
      });
      inbound.ackNow();
      expect([due, inbound.shouldPiggyback, inbound.hasUnacked]).to.deep.equal([0, false, false]);
      take(inbound, 1);
      expect([due, inbound.shouldPiggyback, inbound.hasUnacked]).to.deep.equal([
        0,
        shouldPiggyback,
        true,
      ]);
      inbound.ackNow();
      expect(due).to.equal(1);
      inbound.takeAckCount();
      inbound.ackNow();
      expect([due, inbound.shouldPiggyback, inbound.hasUnacked]).to.deep.equal([1, false, false]);
      inbound.stop();
    }
  });
});
