/**
 * The receiving half of a link. It counts and delivers data frames, holds them while their channel is paused, and
 * decides when to send an acknowledgment.
 */
import { LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { HEADER_BYTES, LENGTH_BYTES, writeHeader, type FrameHandler } from '../wire/frame.ts';
import { CHANNELS_MAX, FRAME, HOLD_BYTES } from './frames.ts';
import { FrameQueue, frameEnd } from './frame-queue.ts';
import type { MeshLimits } from './limits.ts';

/** We send an ack once the unacknowledged bytes reach this fraction of the limit, so the sender's queue can't fill. */
const ACK_QUEUE_SHARE = 1 / 4;

/** An encoded body in `buffer[start, end)`. It's reused, so it's only valid until `Receiver.receive` returns. */
export interface FrameBody {
  buffer: Uint8Array;
  start: number;
  end: number;
  /** The size of the whole frame. */
  frameBytes: number;
}

export interface Receiver {
  /** Whether messages can be delivered now. */
  readonly open: boolean;
  /** Throws a `LabError` if the body isn't a valid message for this channel. */
  receive(from: NodeId, holdMs: number, body: FrameBody): void;
}

export interface InboundOptions {
  readonly peer: NodeId;
  readonly limits: MeshLimits;
  /** Each channel's receiver, indexed by channel number. Receivers can be added later. */
  readonly receivers: readonly (Receiver | undefined)[];
  /** Called when an acknowledgment needs to be written. See `takeAckCount`. */
  readonly ackDue: () => void;
}

export class Inbound {
  readonly #options: InboundOptions;
  readonly #held = new HeldFrames();
  readonly #body: FrameBody = { buffer: new Uint8Array(0), start: 0, end: 0, frameBytes: 0 };
  #received = 0;
  /** Set when the link closes. Any later frames are ignored. */
  #stopped = false;
  /** The number of frames that we've acknowledged. `#unackedBytes` counts the bytes received since the last ack. */
  #ackedCount = 0;
  #unackedBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  /** When the acknowledgment timer was started. */
  #armedAt = 0;

  constructor(options: InboundOptions) {
    this.#options = options;
  }

  /** The number of data frames received across all connections, whether delivered or held. */
  get received(): number {
    return this.#received;
  }

  /**
   * Processes a data frame.
   * @throws {LabError} if the frame violates the protocol. Errors from the receiver also propagate.
   */
  receiveData(type: number, buffer: Uint8Array, start: number, end: number): void {
    const channel = buffer[start] ?? CHANNELS_MAX;
    if (start === end || channel >= CHANNELS_MAX) {
      throw new LabError('ERR_BAD_FRAME', `Received a message on invalid channel ${channel}`);
    }
    if (this.#stopped) return;
    this.#received += 1;
    this.#unackedBytes += HEADER_BYTES + end - start;
    const open = this.#isOpen(channel);
    if (!open || this.#held.count > 0) this.#hold(type, buffer.subarray(start, end), open);
    if (open) this.#deliver(type, buffer, start, end);
    this.#ackNowOrLater();
  }

  /** Delivers the held frames whose channels are now open. Errors from a receiver propagate. */
  release(): void {
    if (this.#held.count === 0) return;
    this.#held.release(this.#isOpen, this.#deliver);
    this.#ackNowOrLater();
  }

  /** Returns the number of frames delivered and marks them as acknowledged. The caller must write the ack. */
  takeAckCount(): number {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#ackedCount = this.#deliveredCount;
    this.#unackedBytes = 0;
    return this.#ackedCount;
  }

  /** Whether any delivered frames are still unacknowledged. */
  get hasUnacked(): boolean {
    return this.#deliveredCount > this.#ackedCount;
  }

  /** Whether an acknowledgment has waited long enough that it should be sent along with the next outgoing data. */
  get shouldPiggyback(): boolean {
    if (this.#timer === undefined || !this.hasUnacked) return false;
    return performance.now() - this.#armedAt >= this.#options.limits.ackPiggybackMs;
  }

  /** Acknowledges the delivered frames without waiting for the timer. */
  ackNow(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.hasUnacked) this.#options.ackDue();
  }

  /** Drops the held frames and cancels any pending acknowledgment. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#held.clear();
  }

  get #deliveredCount(): number {
    return this.#received - this.#held.count;
  }

  #hold(type: number, payload: Uint8Array, delivered: boolean): void {
    this.#held.add(type, payload, delivered);
    const { queueBytesMax } = this.#options.limits;
    if (this.#held.bytes <= queueBytesMax) return;
    throw new LabError(
      'ERR_PEER_FLOODS',
      `The peer sent more than ${queueBytesMax} bytes while delivery was paused`,
    );
  }

  readonly #deliver = (type: number, buffer: Uint8Array, start: number, end: number): void => {
    const hasHold = type === FRAME.heldData;
    const body = this.#body;
    body.buffer = buffer;
    body.start = start + 1 + (hasHold ? HOLD_BYTES : 0);
    body.end = end;
    body.frameBytes = HEADER_BYTES + end - start;
    const { peer, receivers } = this.#options;
    receivers[buffer[start] ?? 0]?.receive(
      peer,
      hasHold ? readHold(buffer, start + 1, end) : 0,
      body,
    );
  };

  readonly #isOpen = (channel: number): boolean => this.#options.receivers[channel]?.open === true;

  #ackNowOrLater(): void {
    const { ackBytes, ackFrames, queueBytesMax } = this.#options.limits;
    const bytes = Math.min(ackBytes, ACK_QUEUE_SHARE * queueBytesMax);
    const due = this.#unackedBytes >= bytes || this.#received - this.#ackedCount >= ackFrames;
    if (due && this.#held.count === 0) this.ackNow();
    else this.#scheduleAck();
  }

  /** Ensures that an acknowledgment is sent within `ackDelayMs`. */
  #scheduleAck(): void {
    if (this.#timer !== undefined) return;
    this.#armedAt = performance.now();
    this.#timer = setTimeout(() => this.ackNow(), this.#options.limits.ackDelayMs).unref();
  }
}

function readHold(buffer: Uint8Array, start: number, end: number): number {
  if (start + HOLD_BYTES > end)
    throw new LabError('ERR_BAD_FRAME', 'A delayed message is missing its delay field');
  const view = new DataView(buffer.buffer, buffer.byteOffset, buffer.byteLength);
  const holdMs = view.getFloat64(start);
  if (!(holdMs >= 0)) throw new LabError('ERR_BAD_FRAME', `Invalid message delay: ${holdMs} ms`);
  return holdMs;
}

/** A marker that replaces a stored frame's type byte once the frame has been delivered. */
const DELIVERED = 0;

/**
 * Data frames that arrived while their channel was paused, in arrival order.
 *
 * Channels are released independently, but acknowledgments are cumulative, so the acknowledged count can't advance past
 * the first frame that is still held.
 */
export class HeldFrames {
  readonly #queue = new FrameQueue();
  #releasing = false;
  /** Whether to restart the scan because `release` was called again. This keeps a newly opened channel in order. */
  #needsPass = false;

  /** The number of bytes in memory. */
  get bytes(): number {
    return this.#queue.bytes;
  }

  /** The number of stored frames, including delivered frames that are queued behind a held one. */
  get count(): number {
    return this.#queue.added - this.#queue.dropped;
  }

  /**
   * Stores a copy of a frame.
   * @param delivered Whether the frame was already delivered. If so, a placeholder is stored so it can be acked later.
   */
  add(type: number, payload: Uint8Array, delivered: boolean): void {
    const kept = delivered ? payload.subarray(0, 1) : payload;
    const size = HEADER_BYTES + kept.length;
    const chunk = this.#queue.add(size);
    const at = chunk.end - size;
    writeHeader(chunk.bytes, at, { type: delivered ? DELIVERED : type, payloadBytes: kept.length });
    chunk.bytes.set(kept, at + HEADER_BYTES);
  }

  /**
   * Delivers, in order, every frame whose channel is currently open.
   * @param receive Handles each frame. It may pause or resume channels, and may call `release`.
   */
  release(isOpen: (channel: number) => boolean, receive: FrameHandler): void {
    this.#needsPass = true;
    if (this.#releasing) return;
    this.#releasing = true;
    try {
      while (this.#needsPass) {
        this.#needsPass = false;
        this.#deliverOpen(isOpen, receive);
      }
    } finally {
      this.#releasing = false;
      this.#queue.drop(this.#queue.dropped + this.#countLeadingDelivered());
    }
  }

  clear(): void {
    this.#queue.clear();
  }

  #deliverOpen(isOpen: (channel: number) => boolean, receive: FrameHandler): void {
    for (const chunk of this.#queue.chunks) {
      for (let at = chunk.start; at < chunk.end; at = frameEnd(chunk, at)) {
        const type = chunk.bytes[at + LENGTH_BYTES] ?? DELIVERED;
        const start = at + HEADER_BYTES;
        if (type === DELIVERED || !isOpen(chunk.bytes[start] ?? 0)) continue;
        chunk.bytes[at + LENGTH_BYTES] = DELIVERED;
        receive(type, chunk.bytes, start, frameEnd(chunk, at));
        if (this.#needsPass) return;
      }
    }
  }

  #countLeadingDelivered(): number {
    let count = 0;
    for (const chunk of this.#queue.chunks) {
      for (let at = chunk.start; at < chunk.end; at = frameEnd(chunk, at)) {
        if (chunk.bytes[at + LENGTH_BYTES] !== DELIVERED) return count;
        count += 1;
      }
    }
    return count;
  }
}
