/**
 * Keeps a run's clock, in milliseconds since the start, and its scheduled tasks. Time only moves when `advance` is
 * called. Real runs follow the wall clock, while tests jump ahead instantly.
 */
import { EventQueue } from '../../sim/event-queue.ts';

/** Cancels a task. Does nothing if the task has already run. */
export type Cancel = () => void;

export class TaskScheduler extends EventQueue {
  /** Schedules a task. If `ms` is in the past, the task runs after the other tasks that are already due now. */
  at(ms: number, run: () => void): Cancel {
    let isCanceled = false;
    this.schedule(ms, () => isCanceled || run());
    return () => {
      isCanceled = true;
    };
  }

  after(ms: number, run: () => void): Cancel {
    return this.at(this.now + ms, run);
  }

  /**
   * Runs every task that's due by `ms`. The clock advances to each task's due time, but never lags more than `lateMs`
   * behind `ms`. Otherwise, overdue tasks would appear to run on time after the machine stalls.
   */
  advance(ms: number, lateMs = Infinity): void {
    while (this.nextAt <= ms) this.runNext(Math.max(this.now, ms - lateMs));
    this.waitUntil(ms);
  }
}
