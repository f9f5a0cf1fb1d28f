/**
 * Puts this process's timeouts in virtual time, for tests that need real sockets. A timeout then expires only when the
 * test calls `advance`, so a busy machine can't make it expire before the event that the test is waiting for.
 */
import { AsyncResource } from 'node:async_hooks';
import { millis } from '../../pkg/core/ids.ts';
import { FakeClock } from './fakes.ts';

/** Timers that are shorter than this stay real, because they pace work, such as the first few redials. */
const SHORTEST_MS = 100;

/** Timers that are at least this long stay real, so that they still catch hangs. */
const HANG_MS = 60_000;

/** The longest delay that Node.js accepts. */
const NEVER_MS = 2 ** 31 - 1;

/** Replaces `setTimeout` for the whole process, until `restore` is called. */
export class VirtualTimeouts {
  readonly #clock = new FakeClock();
  readonly #pending = new Map<
    NodeJS.Timeout | undefined,
    { readonly ms: number; readonly cancel: () => void }
  >();
  readonly #real = { setTimeout, clearTimeout };

  /** Runs `body` with virtual timeouts, and then restores the real ones. */
  static async during<T>(body: (time: VirtualTimeouts) => Promise<T>): Promise<T> {
    const time = new VirtualTimeouts();
    try {
      return await body(time);
    } finally {
      time.restore();
    }
  }

  constructor() {
    const realNow = performance.now.bind(performance);
    performance.now = () => realNow() + this.#clock.now();
    Object.assign(globalThis, {
      setTimeout: (callback: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) =>
        this.#set(() => callback(...args), ms),
      clearTimeout: (timer: NodeJS.Timeout | undefined) => this.#clear(timer),
    });
  }

  /** Counts the pending timeouts that were set for exactly `ms`. */
  pending(ms: number): number {
    return [...this.#pending.values()].filter((timeout) => timeout.ms === ms).length;
  }

  /** Moves `performance.now()` forward, and runs the timeouts that become due. */
  advance(ms: number): void {
    this.#clock.advance(ms);
  }

  /** Restores the real timers. The timeouts that are still pending never expire. */
  restore(): void {
    Object.assign(globalThis, this.#real);
    Reflect.deleteProperty(performance, 'now');
    for (const timer of this.#pending.keys()) clearTimeout(timer);
  }

  #set(callback: () => void, ms: number): NodeJS.Timeout {
    if (ms < SHORTEST_MS || ms >= HANG_MS) return this.#real.setTimeout(callback, ms);
    // Keep the caller's async context, which holds an in-process command's output streams.
    const expire = AsyncResource.bind(callback);
    // This timer only keeps the process alive, as the real timeout would.
    const timer = this.#real.setTimeout(callback, NEVER_MS);
    timer.refresh = () => {
      this.#pending.get(timer)?.cancel();
      const cancel = this.#clock.after(millis(ms), () => {
        this.#clear(timer);
        expire();
      });
      this.#pending.set(timer, { ms, cancel });
      return timer;
    };
    return timer.refresh();
  }

  #clear(timer: NodeJS.Timeout | undefined): void {
    this.#pending.get(timer)?.cancel();
    this.#pending.delete(timer);
    this.#real.clearTimeout(timer);
  }
}
