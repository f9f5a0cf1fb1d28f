/**
 * The time of a run, in milliseconds from its start, and the scheduled tasks. Time only advances when
 * `advance` is called: by the real clock in a real run, and at once in tests.
 */
import { PriorityQueue } from '../../core/priority-queue.ts';

interface Task {
  readonly run: () => void;
  cancelled: boolean;
}

/** Cancels a task. Has no effect once it has run. */
export type Cancel = () => void;

export class TaskScheduler {
  readonly #tasks = new PriorityQueue<Task>();
  #now = 0;

  get now(): number {
    return this.#now;
  }

  /** When the next task is due; Infinity when there is none. */
  get nextAt(): number {
    return this.#tasks.nextAt;
  }

  /** Schedules a task. A time in the past means now, after all tasks already scheduled for now. */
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
   * Runs all tasks that are due until `ms`. Each task sees the time at which it was due, but never one more than
   * `lateMs` ago. So after a pause of the machine, overdue tasks do not appear to be on time.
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
