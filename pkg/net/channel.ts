/** A numbered channel that serves as one host's transport. All channels in a process share one link per peer. */
import { LabError, errorText, invariant } from '../core/errors.ts';
import { millis, type Millis, type NodeId } from '../core/ids.ts';
import type { Transport, TransportHandlers } from '../host/transport.ts';
import type { FrameBody } from './inbound.ts';
import type { Link } from './link.ts';
import { readBody } from './read-body.ts';

/** A channel's traffic so far. Byte counts cover whole frames and exclude retransmissions. */
export interface ChannelCounts {
  sentMessages: number;
  sentBytes: number;
  receivedMessages: number;
  receivedBytes: number;
}

/** What a channel needs from its mesh. */
export interface ChannelOwner {
  /** Returns the link to a peer, or undefined if the peer was removed. Passing an unknown peer is a bug. */
  linkTo(id: NodeId): Link | undefined;
  congested(): boolean;
  /** Delivers any frames that the links buffered while the channel was paused or unbound. */
  releaseHeld(): void;
}

/** How a host's messages are converted to and from frame bodies. */
export interface MessageFormat<M> {
  /** Turns a message into the body to be encoded. */
  readonly write: (message: M) => unknown;
  readonly parse: (body: unknown) => M;
  /** Whether a message may use the queue's reserved space when the rest of the queue is full. See `Outbox.add`. */
  readonly isEssential?: (message: M) => boolean;
}

export class Channel<M> implements Transport<M> {
  readonly counts: ChannelCounts = {
    sentMessages: 0,
    sentBytes: 0,
    receivedMessages: 0,
    receivedBytes: 0,
  };
  readonly #number: number;
  readonly #format: MessageFormat<M>;
  readonly #owner: ChannelOwner;
  #handlers: TransportHandlers<M> | undefined;
  #paused = false;

  constructor(number: number, format: MessageFormat<M>, owner: ChannelOwner) {
    this.#number = number;
    this.#format = format;
    this.#owner = owner;
  }

  /** Whether messages can be delivered, which requires that handlers are bound and the channel isn't paused. */
  get open(): boolean {
    return this.#handlers !== undefined && !this.#paused;
  }

  send(to: NodeId, body: M, holdMs: Millis): number {
    const { write, isEssential } = this.#format;
    const bytes =
      this.#owner.linkTo(to)?.send(this.#number, holdMs, write(body), isEssential?.(body)) ?? 0;
    this.counts.sentMessages += 1;
    this.counts.sentBytes += bytes;
    return bytes;
  }

  congested(): boolean {
    return this.#owner.congested();
  }

  pause(paused: boolean): void {
    this.#paused = paused;
    if (!paused) this.#owner.releaseHeld();
  }

  bind(handlers: TransportHandlers<M>): void {
    invariant(this.#handlers === undefined, `Channel ${this.#number} is already bound`);
    this.#handlers = handlers;
    this.#owner.releaseHeld();
  }

  drained(): void {
    this.#handlers?.drained();
  }

  /**
   * Decodes, parses, and delivers a message.
   * @throws {LabError} `ERR_BAD_PAYLOAD` or `ERR_BAD_MESSAGE` if the peer sent invalid data. A `LabError` from the
   *   handler is a local bug, so it's wrapped in a plain `Error` to avoid blaming the peer.
   */
  receive(from: NodeId, holdMs: number, { buffer, start, end, frameBytes }: FrameBody): void {
    const body = this.#parseMessage(readBody(buffer, start, end));
    this.counts.receivedMessages += 1;
    this.counts.receivedBytes += frameBytes;
    try {
      this.#handlers?.message(from, body, millis(holdMs));
    } catch (error) {
      throw error instanceof LabError
        ? new Error(`A message handler threw an error: ${error.message}`, { cause: error })
        : error;
    }
  }

  #parseMessage(body: unknown): M {
    try {
      return this.#format.parse(body);
    } catch (error) {
      throw new LabError(
        'ERR_BAD_MESSAGE',
        `Received an invalid message on channel ${this.#number}: ${errorText(error)}`,
        { cause: error },
      );
    }
  }
}
