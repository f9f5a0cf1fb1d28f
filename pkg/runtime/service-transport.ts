/**
 * The transport of a node's services. It exists before the node listens, and is attached to the mesh later; until
 * then, sending fails.
 *
 * A disconnected peer may be replaced by another process. Answers are meant for the old process. Calls are meant
 * for whichever process connects next, so they are queued here until then.
 */
import { LabError } from '../core/errors.ts';
import type { Millis, NodeId } from '../core/ids.ts';
import type { Transport, TransportHandlers } from '../host/transport.ts';
import { DEFAULT_LIMITS } from '../net/limits.ts';
import type { ServiceMessage } from '../services/message.ts';

/** Errors that concern a single message, and leave the link intact. */
const MESSAGE_ERRORS: readonly string[] = ['ERR_FRAME_TOO_BIG', 'ERR_QUEUE_FULL'];

/** A peer that has lost its connection. */
interface DisconnectedPeer {
  readonly calls: { readonly body: ServiceMessage; readonly holdMs: Millis }[];
  readonly stallTimer: NodeJS.Timeout;
}

interface TransportEvents {
  /** A message is dropped, because it is too large for a frame or for the queue. */
  readonly refused: (to: NodeId, body: ServiceMessage, error: LabError) => void;
  /** A peer has been without a connection for as long as a link may stall. */
  readonly stalled: (peer: NodeId) => void;
  readonly resumed: (peer: NodeId) => void;
}

export class ServiceTransport implements Transport<ServiceMessage> {
  readonly #events: TransportEvents;
  #inner: Transport<ServiceMessage> | undefined;
  #handlers: TransportHandlers<ServiceMessage> | undefined;
  readonly #disconnected = new Map<NodeId, DisconnectedPeer>();

  constructor(events: TransportEvents) {
    this.#events = events;
  }

  /** From now on everything goes through `inner`. */
  attach(inner: Transport<ServiceMessage>): void {
    this.#inner = inner;
    if (this.#handlers !== undefined) inner.bind(this.#handlers);
  }

  /** The peer is not connected any more. */
  peerDown(peer: NodeId): void {
    if (this.#disconnected.has(peer)) return;
    const timer = setTimeout(() => this.#events.stalled(peer), DEFAULT_LIMITS.stallMs);
    this.#disconnected.set(peer, { calls: [], stallTimer: timer.unref() });
  }

  /** The peer is connected again, or another process in its place. */
  peerUp(peer: NodeId): void {
    const queued = this.#disconnected.get(peer)?.calls;
    if (queued === undefined) return;
    this.forget(peer);
    for (const { body, holdMs } of queued) this.send(peer, body, holdMs);
    this.#events.resumed(peer);
  }

  /** The peer is gone: its queued messages are dropped. */
  forget(peer: NodeId): void {
    clearTimeout(this.#disconnected.get(peer)?.stallTimer);
    this.#disconnected.delete(peer);
  }

  /** The messages queued for the peer's next connection. */
  queuedFor(peer: NodeId): readonly ServiceMessage[] {
    return (this.#disconnected.get(peer)?.calls ?? []).map(({ body }) => body);
  }

  send(to: NodeId, body: ServiceMessage, holdMs: Millis): number {
    const queued = body.kind === 'call' ? this.#disconnected.get(to)?.calls : undefined;
    if (queued !== undefined) {
      queued.push({ body, holdMs });
      return 0;
    }
    if (this.#inner === undefined) {
      throw new LabError('ERR_NOT_STARTED', `${to} cannot be reached: this node has not started`);
    }
    try {
      return this.#inner.send(to, body, holdMs);
    } catch (error) {
      if (!(error instanceof LabError) || !MESSAGE_ERRORS.includes(error.code)) throw error;
      this.#events.refused(to, body, error);
      return 0;
    }
  }

  congested(): boolean {
    return this.#inner?.congested() ?? false;
  }

  pause(paused: boolean): void {
    this.#inner?.pause(paused);
  }

  bind(handlers: TransportHandlers<ServiceMessage>): void {
    this.#handlers = handlers;
    this.#inner?.bind(handlers);
  }
}
