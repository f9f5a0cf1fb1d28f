import { expect } from 'chai';
import { describe, it } from 'mocha';
import { HeldFrames } from '../../../pkg/net/inbound.ts';

const TYPE = 16;
const payload = (channel: number, value: number): Uint8Array => Uint8Array.of(channel, value);

/** Returns a HeldFrames with one frame for each entry in `channels`. The frames' payloads are numbered from 1. */
function held(channels: readonly number[]): HeldFrames {
  const frames = new HeldFrames();
  for (const [i, channel] of channels.entries()) frames.add(TYPE, payload(channel, i + 1), false);
  return frames;
}

describe('HeldFrames', () => {
  it('releases frames on open channels in order and holds the rest until their channel opens', () => {
    const frames = held([0, 1, 0, 1]);
    const open = new Set([1]);
    const seen: number[] = [];
    const release = (): void =>
      frames.release(
        (channel) => open.has(channel),
        (_type, buffer, start) => seen.push(buffer[start + 1] ?? 0),
      );
    release();
    expect([seen, frames.count]).to.deep.equal([[2, 4], 4]);
    open.add(0);
    release();
    expect([seen, frames.count, frames.bytes]).to.deep.equal([[2, 4, 1, 3], 0, 0]);
  });

  it("preserves a channel's frame order when the channel opens in the middle of release()", () => {
    const frames = held([0, 1, 0]);
    const open = new Set([1]);
    const seen: number[] = [];
    const isOpen = (channel: number): boolean => open.has(channel);
    const receive = (_type: number, buffer: Uint8Array, start: number): void => {
      seen.push(buffer[start + 1] ?? 0);
      open.add(0);
      frames.release(isOpen, receive);
    };
    frames.release(isOpen, receive);
    expect(seen).to.deep.equal([2, 1, 3]);
  });

  it("counts an already delivered frame that's queued behind a held frame, but doesn't redeliver it", () => {
    const frames = held([0]);
    frames.add(TYPE, payload(1, 2), true);
    expect(frames.count).to.equal(2);
    const seen: number[] = [];
    frames.release(
      () => true,
      (_type, buffer, start) => seen.push(buffer[start + 1] ?? 0),
    );
    expect([seen, frames.count]).to.deep.equal([[1], 0]);
  });

  it('pauses and resumes the release of 30,000 frames that span many chunks', () => {
    const frames = held(Array.from({ length: 30_000 }, () => 0));
    let seen = 0;
    let paused = false;
    const release = (): void =>
      frames.release(
        () => !paused,
        () => {
          seen += 1;
          paused = seen === 12_345;
        },
      );
    release();
    expect([seen, frames.count]).to.deep.equal([12_345, 17_655]);
    paused = false;
    release();
    expect([seen, frames.count]).to.deep.equal([30_000, 0]);
  });
});
