/**
 * The receiving half of a link. It counts data frames, delivers them or holds them while their channel is
 * paused, and decides when an acknowledgement is due.
 */
import { LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { HEADER_BYTES, LENGTH_BYTES, writeHeader, type FrameHandler } from '../wire/frame.ts';
import { CHANNELS_MAX, FRAME, HOLD_BYTES } from './frames.ts';
import { FrameQueue, frameEnd } from './frame-queue.ts';
import type { MeshLimits } from './limits.ts';

/** Acknowledging after this share of the queue limit keeps delivered frames from filling the sender's queue. */
const ACK_QUEUE_SHARE = 1 / 4;

/** An encoded body: `buffer[start, end)`, valid during the call only. */
export interface FrameBody {
  buffer: Uint8Array;
  start: number;
  end: number;
  /** The size of the whole frame. */
  frameBytes: number;
}

/** The receiver of a channel's messages. */
export interface Receiver {
  /** Whether messages may be delivered now. */
  readonly open: boolean;
  /** Throws a `LabError` when the body is not a valid message of the channel. */
  receive(from: NodeId, holdMs: number, body: FrameBody): void;
}

export interface InboundOptions {
  readonly peer: NodeId;
  readonly limits: MeshLimits;
  /** By channel. Receivers may be added later. */
  readonly receivers: readonly (Receiver | undefined)[];
  /** An acknowledgement has to be written: see `takeAckCount`. */
  readonly ackDue: () => void;
}

export class Inbound {
  readonly #options: InboundOptions;
  readonly #held = new HeldFrames();
  readonly #body: FrameBody = { buffer: new Uint8Array(0), start: 0, end: 0, frameBytes: 0 };
  #received = 0;
  /** The link has ended: further frames are ignored. */
  #stopped = false;
  /** The count in the last acknowledgement, and the bytes received since. */
  #ackedCount = 0;
  #unackedBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  /** When the timer was set. */
  #armedAt = 0;

  constructor(options: InboundOptions) {
    this.#options = options;
  }

  /** The number of data frames received on all connections, delivered or held. */
  get received(): number {
    return this.#received;
  }

  /**
   * Processes a data frame.
   * @throws {LabError} when it violates the protocol, or what the receiver throws.
   */
  receiveData(type: number, buffer: Uint8Array, start: number, end: number): void {
    const channel = buffer[start] ?? CHANNELS_MAX;
    if (start === end || channel >= CHANNELS_MAX) {
      throw new LabError('ERR_BAD_FRAME', `a message on channel ${channel}`);
    }
    if (this.#stopped) return;
    this.#received += 1;
    this.#unackedBytes += HEADER_BYTES + end - start;
    const open = this.#isOpen(channel);
    if (!open || this.#held.count > 0) this.#hold(type, buffer.subarray(start, end), open);
    if (open) this.#deliver(type, buffer, start, end);
    this.#ackNowOrLater();
  }

  /**
   * A channel was opened: delivers the frames held for it.
   * @throws what a receiver throws.
   */
  release(): void {
    if (this.#held.count === 0) return;
    this.#held.release(this.#isOpen, this.#deliver);
    this.#ackNowOrLater();
  }

  /** @returns how many frames were delivered, for the acknowledgement that is being written. */
  takeAckCount(): number {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#ackedCount = this.#deliveredCount;
    this.#unackedBytes = 0;
    return this.#ackedCount;
  }

  /** Whether some delivered frames are not acknowledged. */
  get hasUnacked(): boolean {
    return this.#deliveredCount > this.#ackedCount;
  }

  /** Whether an acknowledgement has been pending long enough to be sent along with the next data. */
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

  /** Drops the held frames and cancels acknowledgements. */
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
    throw new LabError('ERR_PEER_FLOODS', `it sent over ${queueBytesMax} bytes while paused`);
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

  /** Makes sure that an acknowledgement is sent when the timer fires, or earlier. */
  #scheduleAck(): void {
    if (this.#timer !== undefined) return;
    this.#armedAt = performance.now();
    this.#timer = setTimeout(() => this.ackNow(), this.#options.limits.ackDelayMs).unref();
  }
}

function readHold(buffer: Uint8Array, start: number, end: number): number {
  if (start + HOLD_BYTES > end) throw new LabError('ERR_BAD_FRAME', 'a message without its hold');
  const view = new DataView(buffer.buffer, buffer.byteOffset, buffer.byteLength);
  const holdMs = view.getFloat64(start);
  if (!(holdMs >= 0)) throw new LabError('ERR_BAD_FRAME', `a message held for ${holdMs} ms`);
  return holdMs;
}

/** Overwrites the type byte of a stored frame once it is delivered. */
const DELIVERED = 0;

/**
 * Data frames that were received while their channel was paused, in order of arrival.
 *
 * Channels are released independently, but acknowledgements are cumulative: the acknowledged count stops before
 * the first frame that is still held.
 */
export class HeldFrames {
  readonly #queue = new FrameQueue();
  #releasing = false;
  /**
   * Set when `release` is called during `release`: it has to start over, or an older frame would be delivered
   * after a newer one.
   */
  #needsPass = false;

  /** The number of bytes in memory. */
  get bytes(): number {
    return this.#queue.bytes;
  }

  /** The number of frames still stored: those held, and delivered ones behind a held one. */
  get count(): number {
    return this.#queue.added - this.#queue.dropped;
  }

  /**
   * Stores a copy of a frame.
   * @param delivered The frame is already delivered, and is stored only to keep the count.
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
   * Delivers, in order, every frame whose channel is open at that moment.
   * @param receive May pause and resume channels, and may call `release`.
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
