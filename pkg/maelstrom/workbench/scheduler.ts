/**
 * Keeps a run's clock, in milliseconds since the start, and its scheduled tasks. Time only moves when `advance` is
 * called. Real runs follow the wall clock, while tests jump ahead instantly.
 */
import { PriorityQueue } from '../../core/priority-queue.ts';

interface Task {
  readonly run: () => void;
  cancelled: boolean;
}

/** Cancels a task. Does nothing if the task has already run. */
export type Cancel = () => void;

export class TaskScheduler {
  readonly #tasks = new PriorityQueue<Task>();
  #now = 0;

  get now(): number {
    return this.#now;
  }

  /** The time when the next task is due, or Infinity if there are no tasks. */
  get nextAt(): number {
    return this.#tasks.nextAt;
  }

  /** Schedules a task. If `ms` is in the past, the task runs after the other tasks that are already due now. */
  at(ms: number, run: () => void): Cancel {
    const task = { run, cancelled: false };
    this.#tasks.push(Math.max(ms, this.#now), task);
    return () => {
      task.cancelled = true;
    };
  }

  after(ms: number, run: () => void): Cancel {
    return this.at(this.#now + ms, run);
  }

  /**
   * Runs every task that's due by `ms`. The clock advances to each task's due time, but never lags more than `lateMs`
   * behind `ms`. Otherwise, overdue tasks would appear to run on time after the machine stalls.
   */
  advance(ms: number, lateMs = Infinity): void {
    while (this.#tasks.nextAt <= ms) {
      this.#now = Math.max(this.#now, this.#tasks.nextAt, ms - lateMs);
      const task = this.#tasks.pop();
      if (task?.cancelled === false) task.run();
    }
    this.#now = Math.max(this.#now, ms);
  }
}
