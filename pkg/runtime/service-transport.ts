/**
 * The transport for a node's services. It's created before the node starts listening, and sends fail until it's
 * attached to the mesh.
 *
 * A disconnected peer can be replaced by another process. Responses are meant for the old process, but calls are meant
 * for whichever process connects next, so calls are queued here until the peer reconnects.
 */
import { LabError } from '../core/errors.ts';
import type { Millis, NodeId } from '../core/ids.ts';
import type { Transport, TransportHandlers } from '../host/transport.ts';
import { DEFAULT_LIMITS } from '../net/limits.ts';
import type { ServiceMessage } from '../services/message.ts';

/** Errors that affect only a single message and leave the link intact. */
const MESSAGE_ERRORS: readonly string[] = ['ERR_FRAME_TOO_BIG', 'ERR_QUEUE_FULL'];

interface DisconnectedPeer {
  readonly calls: { readonly body: ServiceMessage; readonly holdMs: Millis }[];
  readonly stallTimer: NodeJS.Timeout;
}

interface TransportEvents {
  /** Called when a message is dropped because it doesn't fit in a frame or in the queue. */
  readonly refused: (to: NodeId, body: ServiceMessage, error: LabError) => void;
  /** Called when a peer has been disconnected for `stallMs`. */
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

  /** Routes all further traffic through `inner`. */
  attach(inner: Transport<ServiceMessage>): void {
    this.#inner = inner;
    if (this.#handlers !== undefined) inner.bind(this.#handlers);
  }

  /** Starts queuing calls to a peer that has disconnected. */
  peerDown(peer: NodeId): void {
    if (this.#disconnected.has(peer)) return;
    const timer = setTimeout(() => this.#events.stalled(peer), DEFAULT_LIMITS.stallMs);
    this.#disconnected.set(peer, { calls: [], stallTimer: timer.unref() });
  }

  /** Sends the queued calls once the peer or its replacement has connected. */
  peerUp(peer: NodeId): void {
    const queued = this.#disconnected.get(peer)?.calls;
    if (queued === undefined) return;
    this.forget(peer);
    for (const { body, holdMs } of queued) this.send(peer, body, holdMs);
    this.#events.resumed(peer);
  }

  /** Drops the queued messages for a peer that is gone. */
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
      throw new LabError('ERR_NOT_STARTED', `Can't send to ${to} because this node hasn't started`);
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
