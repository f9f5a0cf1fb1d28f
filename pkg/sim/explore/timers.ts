/**
 * The timers of one process, for a model checker without a clock. Messages may arrive at any time, so it is unknown how
 * long each timer has left. What is known are bounds on these times and on their differences: a *zone*, kept as a
 * difference bound matrix (Dill 1989; Bengtsson and Yi 2004). It tells exactly which timers can fire next.
 */
import { invariant } from '../../core/errors.ts';
import { millis, type Millis } from '../../core/ids.ts';
import { START } from './messages.ts';
import { itemAt } from '../../core/item-at.ts';
import { Interner } from './interner.ts';

type Change =
  | {
      readonly kind: 'setTimer';
      readonly timer: string;
      readonly afterMs: number;
      /** With jitter, the timer lasts from `afterMs` up to this. */ readonly latestMs?: number;
    }
  | { readonly kind: 'clearTimer'; readonly timer: string };

interface Timer {
  readonly name: string;
  /** When it is due, if messages take no time. */
  readonly dueAt: number;
}

/**
 * Row i, column j bounds the time that timer i has left, minus that of timer j. Index 0 is the constant 0, and the
 * timers follow. A bound is twice its microseconds, plus 1 if it may be attained; so smaller bounds are tighter.
 */
type Zone = readonly (readonly number[])[];

const atMost = (ms: number): number => 2 * Math.round(1000 * ms) + 1;
const [BELOW_ZERO, AT_MOST_ZERO] = [0, atMost(0)];
const sum = (a: number, b: number): number => a + b - (a % 2 === 0 && b % 2 === 0 ? 0 : 1);

export class PendingTimers {
  /** In the order in which they were set. */
  readonly timers: readonly Timer[];
  /** One possible reading of the clock: that of a run in which only the process's own timers take time. */
  readonly now: Millis;
  readonly #zone: Zone;

  constructor(timers: readonly Timer[] = [], zone: Zone = [[AT_MOST_ZERO]], now = millis(0)) {
    this.timers = timers;
    this.#zone = zone;
    this.now = now;
  }

  /** Equal for timers that can fire in the same orders. */
  get key(): string {
    return JSON.stringify([this.timers.map(({ name }) => name), this.#zone]);
  }

  /** The names of the timers that can be the next to fire. */
  get firable(): readonly string[] {
    return this.timers.flatMap(({ name }, i) => (this.#zoneAtFiring(i + 1) ? [name] : []));
  }

  /** The timers at the moment at which one of them fires. Any other name leaves them as they are. */
  firing(name: string): PendingTimers {
    const index = this.timers.findIndex((timer) => timer.name === name);
    const timer = this.timers[index];
    if (timer === undefined) return this;
    const zone = this.#zoneAtFiring(index + 1);
    invariant(zone !== undefined, `the timer ${name} cannot fire yet`);
    const now = millis(Math.max(this.now, timer.dueAt));
    return new PendingTimers(this.timers, zone, now).#without(name);
  }

  /** A step takes no time, so the changes of one step keep their distances. */
  changed(change: Change): PendingTimers {
    const rest = this.#without(change.timer);
    if (change.kind === 'clearTimer') return rest;
    const [upper, lower] = [atMost(change.latestMs ?? change.afterMs), atMost(-change.afterMs)];
    const [zero = []] = rest.#zone;
    const zone = [
      ...rest.#zone.map((row) => [...row, sum(itemAt(row, 0), lower)]),
      [...zero.map((bound) => sum(upper, bound)), AT_MOST_ZERO],
    ];
    const timer = { name: change.timer, dueAt: this.now + change.afterMs };
    return new PendingTimers([...rest.timers, timer], zone, this.now);
  }

  /** The timers at any later moment before one of them has fired. Call it after each step. */
  later(): PendingTimers {
    if (this.timers.length === 0) return this;
    const zone = closed(this.#zone.map((row, i) => row.map((it) => (i === 0 ? AT_MOST_ZERO : it))));
    invariant(zone !== undefined, 'time can always stand still');
    return new PendingTimers(this.timers, zone, this.now);
  }

  /** The same timers, with the clock moved forward to `ms` if it's behind. */
  at(ms: number): PendingTimers {
    return new PendingTimers(this.timers, this.#zone, millis(Math.max(this.now, ms)));
  }

  /** No timers, a moment later. */
  restarted(): PendingTimers {
    return new PendingTimers([], [[AT_MOST_ZERO]], millis(this.now + 1));
  }

  #without(name: string): PendingTimers {
    const index = this.timers.findIndex((timer) => timer.name === name);
    if (index < 0) return this;
    const zone = this.#zone.toSpliced(index + 1, 1).map((row) => row.toSpliced(index + 1, 1));
    return new PendingTimers(this.timers.toSpliced(index, 1), zone, this.now);
  }

  /** Of timers that are due together, the one that was set first fires first. Undefined if this one cannot fire. */
  #zoneAtFiring(index: number): Zone | undefined {
    const limit = (j: number): number => (j > 0 && j < index ? BELOW_ZERO : AT_MOST_ZERO);
    const row = (this.#zone[index] ?? []).map((bound, j) => Math.min(bound, limit(j)));
    const isPossible = row.every(
      (bound, j) => sum(bound, this.#zone[j]?.[index] ?? 0) >= AT_MOST_ZERO,
    );
    return isPossible ? closed(this.#zone.with(index, row)) : undefined;
  }
}

/** Tightens all bounds (Floyd and Warshall); undefined if they contradict each other. */
function closed(zone: Zone): Zone | undefined {
  const rows = zone.map((row) => [...row]);
  for (const [k, via] of rows.entries()) {
    for (const row of rows) {
      const first = row[k] ?? 0;
      for (let j = 0; j < row.length; j++) row[j] = Math.min(row[j] ?? 0, sum(first, via[j] ?? 0));
    }
  }
  return rows.every((row, i) => itemAt(row, i) >= AT_MOST_ZERO) ? rows : undefined;
}

/** The event number of the first timer name; further names count down. */
const FIRST_TIMER = START - 1;

/** Numbers the timers by their names, as events. */
export class TimerTable {
  readonly #names = new Interner<string>();

  nameOf(event: number): string {
    return this.#names.get(FIRST_TIMER - event);
  }

  eventOf(name: string): number {
    return FIRST_TIMER - this.#names.numberFor(name, () => name);
  }
}
