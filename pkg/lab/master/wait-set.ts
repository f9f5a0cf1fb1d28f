/** Tracks the master's waits. Each wait has a timeout, reports what it's waiting for, and ends if the run aborts. */
import { millis } from '../../core/ids.ts';
import { duration } from '../../core/rounding.ts';
import type { Clock } from '../../host/transport.ts';

/** Thrown when one of the master's waits times out or is aborted. It ends the run. */
export class RunEnded extends Error {}

export class RunTimedOut extends RunEnded {
  /** @param awaited What the master was waiting for, phrased to follow "waiting for". */
  constructor(waitedMs: number, awaited: string) {
    super(`it timed out after ${duration(waitedMs)} waiting for ${awaited}`);
  }
}

interface Waiter {
  readonly reached: () => boolean;
  readonly wake: (reached: boolean) => void;
}

export class WaitSet {
  readonly #waiters = new Set<Waiter>();
  readonly #clock: Clock;
  #abortCause: string | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Reevaluates the condition of every wait. Call this after each state change. */
  recheck(): void {
    for (const waiter of this.#waiters) if (waiter.reached()) waiter.wake(true);
  }

  /** Resolves to true as soon as `reached` holds, or to false after `ms`. Never rejects. */
  within(ms: number, reached: () => boolean): Promise<boolean> {
    if (reached()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const cancelTimer = this.#clock.after(millis(ms), () => waiter.wake(false));
      const waiter: Waiter = {
        reached,
        wake: (result) => {
          cancelTimer();
          this.#waiters.delete(waiter);
          resolve(result);
        },
      };
      this.#waiters.add(waiter);
    });
  }

  /**
   * @param awaited Describes what we're waiting for, phrased to follow "waiting for". Only called if the wait fails.
   * @throws {RunEnded} if the run was aborted, or if `reached` doesn't hold within `ms`.
   */
  async until(
    reached: () => boolean,
    ms: number,
    awaited: () => string | Promise<string>,
  ): Promise<void> {
    const done = await this.within(ms, () => this.isAborted || reached());
    this.throwIfAborted();
    if (!done) throw new RunTimedOut(ms, await awaited());
  }

  /** Aborts the run, which ends every pending `until`. Only the first cause is kept. */
  abort(cause: string): void {
    this.#abortCause ??= cause;
    this.recheck();
  }

  get abortCause(): string | undefined {
    return this.#abortCause;
  }

  get isAborted(): boolean {
    return this.#abortCause !== undefined;
  }

  /** @throws {RunEnded} if the run was aborted. */
  throwIfAborted(): void {
    if (this.#abortCause !== undefined) throw new RunEnded(this.#abortCause);
  }
}
