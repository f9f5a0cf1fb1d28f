/** Fakes for the dependencies of a `Host`: a manually advanced clock, and a transport that records what it sends. */
import { millis, nodeId, type Millis, type NodeId } from '../../pkg/core/ids.ts';
import type { Clock, Transport, TransportHandlers } from '../../pkg/host/transport.ts';

export const ids = (...names: string[]): NodeId[] => names.map(nodeId);

/**
 * A clock that moves only when a test advances it. Callbacks that are due together run in the order in which they were
 * scheduled.
 */
export class FakeClock implements Clock {
  #now = 0;
  #timers: { readonly at: number; readonly callback: () => void }[] = [];

  now(): Millis {
    return millis(this.#now);
  }

  after(delay: Millis, callback: () => void): () => void {
    const timer = { at: this.#now + delay, callback };
    this.#timers.push(timer);
    return () => {
      this.#timers = this.#timers.filter((other) => other !== timer);
    };
  }

  /** The number of callbacks that haven't run yet. */
  get pending(): number {
    return this.#timers.length;
  }

  /** Advances to the next callback and runs it, or returns false if there isn't one. */
  runNext(): boolean {
    const [next] = this.#timers.toSorted((a, b) => a.at - b.at);
    if (next === undefined) return false;
    this.#timers = this.#timers.filter((other) => other !== next);
    this.#now = Math.max(this.#now, next.at);
    next.callback();
    return true;
  }

  /** Lets time pass without running anything, as in a stopped process. `runNext` then runs the overdue callbacks. */
  suspend(ms: number): void {
    this.#now += ms;
  }

  advance(ms: number): void {
    const end = this.#now + ms;
    for (;;) {
      const [next] = this.#timers.filter(({ at }) => at <= end).toSorted((a, b) => a.at - b.at);
      if (next === undefined) break;
      this.#timers = this.#timers.filter((other) => other !== next);
      this.#now = next.at;
      next.callback();
    }
    this.#now = end;
  }
}

/** A transport that records sent messages. Every frame counts as 10 bytes. */
export class FakeTransport<M> implements Transport<M> {
  readonly sent: { readonly to: NodeId; readonly body: M; readonly holdMs: number }[] = [];
  readonly pauses: boolean[] = [];
  full = false;
  /** Assigns message IDs. If this isn't set, messages have no IDs. */
  nextId?: (to: NodeId) => number;
  #handlers: TransportHandlers<M> | undefined;
  readonly #onSend: (to: NodeId, body: M) => void;

  constructor(onSend: (to: NodeId, body: M) => void = () => undefined) {
    this.#onSend = onSend;
  }

  send(to: NodeId, body: M, holdMs: Millis): number {
    this.sent.push({ to, body, holdMs });
    this.#onSend(to, body);
    return 10;
  }

  congested(): boolean {
    return this.full;
  }

  pause(paused: boolean): void {
    this.pauses.push(paused);
  }

  bind(handlers: TransportHandlers<M>): void {
    this.#handlers = handlers;
  }

  deliver(from: NodeId, body: M, holdMs = 0, id?: number): void {
    this.#handlers?.message(from, body, millis(holdMs), id);
  }

  drained(): void {
    this.full = false;
    this.#handlers?.drained();
  }
}
