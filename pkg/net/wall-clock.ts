/** A real-time clock that measures milliseconds since a configurable start time and uses Node.js timers. */
import { millis, type Millis } from '../core/ids.ts';
import type { Clock } from '../host/transport.ts';

/** The maximum timer delay. Node.js fires a timer immediately if its delay is any longer. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** Cached because the `timeOrigin` getter is slow and we read the time for every message. */
const ORIGIN_MS = performance.timeOrigin;

export class WallClock implements Clock {
  #epochMs = ORIGIN_MS + performance.now();

  /** The start of this clock, in milliseconds since 1970. */
  get epochMs(): number {
    return this.#epochMs;
  }

  /** Sets the start of this clock, in milliseconds since 1970. */
  startAt(epochMs: number): void {
    this.#epochMs = epochMs;
  }

  now(): Millis {
    return millis(ORIGIN_MS + performance.now() - this.#epochMs);
  }

  after(delay: Millis, callback: () => void): () => void {
    if (delay <= TIMER_MS_MAX) {
      const timer = setTimeout(callback, delay);
      return () => clearTimeout(timer);
    }
    // A longer delay is split across a chain of timers. `cancel` always clears the current one.
    let cancel = (): void => clearTimeout(first);
    const first = setTimeout(() => {
      cancel = this.after(millis(delay - TIMER_MS_MAX), callback);
    }, TIMER_MS_MAX);
    return () => cancel();
  }
}
