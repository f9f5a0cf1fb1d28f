/**
 * Times out pending calls, using a single timer.
 *
 * If the timer fires late, this node was too busy to read its messages, so responses may already be waiting. The calls
 * then get a grace period equal to the timer's lag. If the timer for the grace period is also late, we extend the grace
 * period, but only for calls to peers that responded during it.
 */
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import type { PendingCalls } from './pending-calls.ts';
import type { Timers } from '../timers.ts';

const TIMER = 'deadlines';

/** The maximum length of one grace period, and the maximum total grace time for a call. */
const GRACE_MS_MAX = 1000;
const GRACE_MS_TOTAL = 60_000;

export class CallDeadlines {
  readonly #calls: PendingCalls;
  readonly #timers: Timers;
  readonly #now: () => Millis;
  /** The deadline that the timer is set for. */
  #armedFor = Infinity;
  /** The peers that have responded during the current grace period. Undefined outside of a grace period. */
  #answering: Set<NodeId> | undefined;

  /** @param now Returns the time of the current step. */
  constructor(calls: PendingCalls, timers: Timers, now: () => Millis) {
    this.#calls = calls;
    this.#timers = timers;
    this.#now = now;
  }

  /** Ensures that the timer fires no later than a new call's deadline. */
  watch(deadline: Millis): void {
    if (deadline < this.#armedFor) this.#arm(deadline);
  }

  /** Records a response. Leaves the timer running, because an extra check is cheaper than resetting the timer. */
  answerArrived(from: NodeId): void {
    this.#answering?.add(from);
  }

  #arm(deadline: Millis): void {
    this.#armedFor = deadline;
    this.#timers.set(TIMER, millis(Math.max(0, deadline - this.#now())), () => {
      this.#expireAfterGrace(deadline);
    });
  }

  /** @param planned When the timer should have fired. */
  #expireAfterGrace(planned: number): void {
    const due = this.#now();
    if (due <= planned) {
      this.#calls.expire(due);
      this.#rearm();
      return;
    }
    const graceMs = millis(Math.min(due - planned, GRACE_MS_MAX));
    const answering = (this.#answering = new Set<NodeId>());
    this.#timers.set(TIMER, graceMs, () => {
      this.#answering = undefined;
      this.#calls.expire(due, (peer) => (answering.has(peer) ? GRACE_MS_TOTAL : 0));
      if ((this.#calls.nextDeadline ?? Infinity) <= due) this.#expireAfterGrace(due + graceMs);
      else this.#rearm();
    });
  }

  #rearm(): void {
    this.#armedFor = Infinity;
    const next = this.#calls.nextDeadline;
    if (next !== undefined) this.#arm(next);
  }
}
