/** A virtual clock that runs callbacks in time order. Ties run in the order in which they were scheduled. */
import { millis, type Millis } from '../../pkg/core/ids.ts';
import { PriorityQueue } from '../../pkg/core/priority-queue.ts';
import type { Clock } from '../../pkg/host/transport.ts';

export class EventQueue implements Clock {
  readonly #tasks = new PriorityQueue<() => void>();
  #now = 0;

  now(): Millis {
    return millis(this.#now);
  }

  after(delay: Millis, callback: () => void): () => void {
    let cancelled = false;
    this.#tasks.push(this.#now + delay, () => {
      if (!cancelled) callback();
    });
    return () => {
      cancelled = true;
    };
  }

  /** Runs the next callback, or returns false if there isn't one. */
  runNext(): boolean {
    const at = this.#tasks.nextAt;
    const task = this.#tasks.pop();
    if (task === undefined) return false;
    this.#now = at;
    task();
    return true;
  }
}
