/**
 * The timers of one process, for a model checker without a clock. The arrival times of messages are unknown, so
 * each timer's due time is only known within bounds, relative to the last event. These bounds decide which timers
 * can fire next.
 */
import { invariant } from '../../core/errors.ts';
import { START } from './messages.ts';

interface Timer {
  readonly name: string;
  readonly afterMs: number;
  /** The bounds of the due time; null: there is no upper bound. */
  readonly earliest: number;
  readonly latest: number | null;
}

export interface PendingTimers {
  /** In the order in which they were set. */
  readonly pending: readonly Timer[];
  /** The uncertainty of the time of the last event; null: unbounded. */
  readonly spreadMs: number | null;
}

export const NO_TIMERS: PendingTimers = { pending: [], spreadMs: 0 };

/** The event number of the first timer name; further names count down. */
const FIRST_TIMER = START - 1;

type Change =
  | { readonly kind: 'setTimer'; readonly timer: string; readonly afterMs: number }
  | { readonly kind: 'clearTimer'; readonly timer: string };

/** Numbers the timers by their names, as events. */
export class TimerTable {
  readonly #names: string[] = [];

  nameOf(event: number): string {
    const name = this.#names[FIRST_TIMER - event];
    invariant(name !== undefined, `there is no timer ${event}`);
    return name;
  }

  /** The events of the timers that can be the next to fire. */
  firable({ pending }: PendingTimers): readonly number[] {
    return pending
      .filter(
        (timer, index) => !pending.some((other, at) => mustFireBefore(other, at, timer, index)),
      )
      .map(({ name }) => this.#eventOf(name));
  }

  /** The timers that remain after an event, and the least time that has passed until that event. */
  after(
    { pending }: PendingTimers,
    event: number,
  ): { readonly elapsedMs: number; readonly timers: PendingTimers } {
    const fired =
      event <= FIRST_TIMER ? pending.find(({ name }) => name === this.nameOf(event)) : undefined;
    const elapsedMs = Math.max(0, fired?.earliest ?? 0);
    const latest = Math.min(...pending.map((timer) => timer.latest ?? Infinity));
    const rest = pending
      .filter((timer) => timer !== fired)
      .map((timer) => ({
        ...timer,
        earliest: Math.max(0, timer.earliest - elapsedMs),
        latest: timer.latest === null ? null : timer.latest - elapsedMs,
      }));
    // A process starts at once.
    const spread = event === START ? 0 : latest - elapsedMs;
    return {
      elapsedMs,
      timers: { pending: rest, spreadMs: Number.isFinite(spread) ? spread : null },
    };
  }

  change({ pending, spreadMs }: PendingTimers, change: Change): PendingTimers {
    const others = pending.filter(({ name }) => name !== change.timer);
    if (change.kind === 'clearTimer') return { pending: others, spreadMs };
    const { timer: name, afterMs } = change;
    const latest = spreadMs === null ? null : spreadMs + afterMs;
    return { pending: [...others, { name, afterMs, earliest: afterMs, latest }], spreadMs };
  }

  #eventOf(name: string): number {
    const known = this.#names.indexOf(name);
    return FIRST_TIMER - (known < 0 ? this.#names.push(name) - 1 : known);
  }
}

/** Whether `timer` must fire before `other`: its bounds are earlier, or it was set first and is no longer. */
function mustFireBefore(timer: Timer, index: number, other: Timer, otherIndex: number): boolean {
  const isSure = timer.latest !== null && timer.latest < other.earliest;
  return isSure || (index < otherIndex && timer.afterMs <= other.afterMs);
}
