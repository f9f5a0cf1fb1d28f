/** Real time for the host: milliseconds since an epoch, and Node's timers. */
import { millis, type Millis } from '../core/ids.ts';
import type { Clock } from '../host/transport.ts';

/** The longest delay of a timer. Node fires timers with a longer one at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** Read once: the getter is slow, and every message needs the time. */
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
    // A long wait has several steps; this cancels the current one.
    let cancel = (): void => clearTimeout(first);
    const first = setTimeout(() => {
      cancel = this.after(millis(delay - TIMER_MS_MAX), callback);
    }, TIMER_MS_MAX);
    return () => cancel();
  }
}
