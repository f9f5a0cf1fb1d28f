/** The transport of one host: a numbered channel on the links that all hosts of a process share. */
import { LabError, errorText, invariant } from '../core/errors.ts';
import { millis } from '../core/ids.ts';
import type { Millis, NodeId } from '../core/ids.ts';
import type { Transport, TransportHandlers } from '../host/transport.ts';
import type { FrameBody } from './inbound.ts';
import type { Link } from './link.ts';
import { readBody } from './read-body.ts';

/** The traffic of one channel so far. Bytes are those of whole frames, each counted once. */
export interface ChannelCounts {
  sentMessages: number;
  sentBytes: number;
  receivedMessages: number;
  receivedBytes: number;
}

/** What a channel needs from its mesh. */
export interface ChannelOwner {
  /** The link to a peer; undefined if the peer was removed. An unknown peer is a bug. */
  linkTo(id: NodeId): Link | undefined;
  congested(): boolean;
  /** A channel was opened, so the links deliver the frames that they hold for it. */
  releaseHeld(): void;
}

/** The message format of a host. */
export interface MessageFormat<M> {
  /** Turns a message into the body to be encoded. */
  readonly write: (message: M) => unknown;
  readonly parse: (body: unknown) => M;
  /** Whether a message may use the reserve of a full queue. See `Outbox.add`. */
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

  /** Whether messages may be delivered: handlers are bound, and the channel is not paused. */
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
    invariant(this.#handlers === undefined, `channel ${this.#number} is bound twice`);
    this.#handlers = handlers;
    this.#owner.releaseHeld();
  }

  drained(): void {
    this.#handlers?.drained();
  }

  /**
   * Decodes, parses and delivers a message.
   * @throws {LabError} `ERR_BAD_PAYLOAD`, `ERR_BAD_MESSAGE`: the peer has sent something invalid. Errors of
   *   the receiver are bugs, and are wrapped in another type so that they are not mistaken for these.
   */
  receive(from: NodeId, holdMs: number, { buffer, start, end, frameBytes }: FrameBody): void {
    const body = this.#parseMessage(readBody(buffer, start, end));
    this.counts.receivedMessages += 1;
    this.counts.receivedBytes += frameBytes;
    try {
      this.#handlers?.message(from, body, millis(holdMs));
    } catch (error) {
      throw error instanceof LabError
        ? new Error(`the receiver of a message threw: ${error.message}`, { cause: error })
        : error;
    }
  }

  #parseMessage(body: unknown): M {
    try {
      return this.#format.parse(body);
    } catch (error) {
      throw new LabError(
        'ERR_BAD_MESSAGE',
        `a message on channel ${this.#number} is not understood: ${errorText(error)}`,
        { cause: error },
      );
    }
  }
}
