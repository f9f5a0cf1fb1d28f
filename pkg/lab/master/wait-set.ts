/**
 * The master's waits: each has a timeout, names what it waits for, and ends when the run is
 * aborted.
 */
import { millis } from '../../core/ids.ts';
import { duration } from '../../core/rounding.ts';
import type { Clock } from '../../host/transport.ts';

/** Thrown from a wait of the master that has timed out or was aborted. It ends the run. */
export class RunEnded extends Error {}

export class RunTimedOut extends RunEnded {
  /** @param awaited What the master was waiting for, as the end of a sentence. */
  constructor(waitedMs: number, awaited: string) {
    super(`it had waited ${duration(waitedMs)} for ${awaited}`);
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

  /** Evaluates the conditions of all waits again. Call it after each change of state. */
  recheck(): void {
    for (const waiter of this.#waiters) if (waiter.reached()) waiter.wake(true);
  }

  /** Resolves with true as soon as `reached` holds, with false after `ms`. Never rejects. */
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
   * @param awaited What is waited for, as the end of a sentence; called only when the wait fails.
   * @throws {RunEnded} when the run was aborted, or `reached` does not hold within `ms`.
   */
  async until(
    reached: () => boolean,
    ms: number,
    awaited: () => string | Promise<string>,
  ): Promise<void> {
    const aborted = (): boolean => this.#abortCause !== undefined;
    const done = await this.within(ms, () => aborted() || reached());
    this.throwIfAborted();
    if (!done) throw new RunTimedOut(ms, await awaited());
  }

  /** Aborts the run, which ends every pending `until`. The first cause counts. */
  abort(cause: string): void {
    this.#abortCause ??= cause;
    this.recheck();
  }

  /** @throws {RunEnded} when the run was aborted. */
  throwIfAborted(): void {
    if (this.#abortCause !== undefined) throw new RunEnded(this.#abortCause);
  }
}
