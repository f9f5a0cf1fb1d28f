/**
 * Times out pending calls, with one timer for all of them.
 *
 * If the timer fires late, this node was busy and did not read its messages, so the answers may already be waiting.
 * The calls then get a grace period as long as the delay. It is renewed if it also ends late and answers have
 * arrived during it.
 */
import { millis, type Millis } from '../core/ids.ts';
import type { PendingCalls } from './pending-calls.ts';
import type { Timers } from './timers.ts';

const TIMER = 'deadlines';

/** The longest grace period, and the time after which it is no longer renewed. */
const GRACE_MS_MAX = 1000;
const GRACE_MS_TOTAL = 60_000;

export class CallDeadlines {
  readonly #calls: PendingCalls;
  readonly #timers: Timers;
  readonly #now: () => Millis;
  /** The deadline for which the timer is set. */
  #armedFor = Infinity;
  #answerCount = 0;

  /** @param now The time of the current step. */
  constructor(calls: PendingCalls, timers: Timers, now: () => Millis) {
    this.#calls = calls;
    this.#timers = timers;
    this.#now = now;
  }

  /** Makes the timer fire by the deadline of a new call. */
  watch(deadline: Millis): void {
    if (deadline < this.#armedFor) this.#arm(deadline);
  }

  /** An answer does not clear the timer: one useless check costs less. */
  answerArrived(): void {
    this.#answerCount += 1;
  }

  #arm(deadline: Millis): void {
    this.#armedFor = deadline;
    this.#timers.set(TIMER, millis(Math.max(0, deadline - this.#now())), () => {
      this.#expireAfterGrace(this.#now(), deadline);
    });
  }

  /**
   * @param due When the timer first fired.
   * @param planned When it should have fired this time.
   */
  #expireAfterGrace(due: Millis, planned: number): void {
    const now = this.#now();
    const lateMs = now - planned;
    if (lateMs <= 0 || now - due > GRACE_MS_TOTAL) return this.#expire(due);
    const graceMs = millis(Math.min(lateMs, GRACE_MS_MAX));
    const answersBefore = this.#answerCount;
    this.#timers.set(TIMER, graceMs, () => {
      if (answersBefore === this.#answerCount) this.#expire(due);
      else this.#expireAfterGrace(due, now + graceMs);
    });
  }

  /** Fails the calls whose deadline had passed at `due`. */
  #expire(due: Millis): void {
    this.#armedFor = Infinity;
    this.#calls.expire(due);
    const next = this.#calls.nextDeadline;
    if (next !== undefined) this.#arm(next);
  }
}
