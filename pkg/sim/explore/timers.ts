/**
 * Tracks one process's timers for a model checker that has no clock. Messages can arrive at any time, so we don't know
 * how long each timer has left. Instead, we keep bounds on those times and their differences. This *zone* is stored as
 * a difference bound matrix (Dill 1989; Bengtsson and Yi 2004), and it determines exactly which timers can fire next.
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
      /** With jitter, the duration ranges from `afterMs` to this value. */ readonly latestMs?: number;
    }
  | { readonly kind: 'clearTimer'; readonly timer: string };

interface Timer {
  readonly name: string;
  /** When the timer would be due if messages took no time. */
  readonly dueAt: number;
}

/**
 * Entry (i, j) is an upper bound on timer i's remaining time minus timer j's. Index 0 is the constant 0, and timers
 * start at 1. A bound is encoded as twice its value in microseconds, plus 1 if inclusive, so smaller means tighter.
 */
type Zone = readonly (readonly number[])[];

const atMost = (ms: number): number => 2 * Math.round(1000 * ms) + 1;
const [BELOW_ZERO, AT_MOST_ZERO] = [0, atMost(0)];
const sum = (a: number, b: number): number => a + b - (a % 2 === 0 && b % 2 === 0 ? 0 : 1);

export class PendingTimers {
  /** The pending timers, in the order that they were set. */
  readonly timers: readonly Timer[];
  /** One possible reading of the process's clock, assuming that time passes only while it waits for its timers. */
  readonly now: Millis;
  readonly #zone: Zone;

  constructor(timers: readonly Timer[] = [], zone: Zone = [[AT_MOST_ZERO]], now = millis(0)) {
    this.timers = timers;
    this.#zone = zone;
    this.now = now;
  }

  /** Identifies the timer state. Two sets of timers with the same key can fire in the same orders. */
  get key(): string {
    return JSON.stringify([this.timers.map(({ name }) => name), this.#zone]);
  }

  /** The names of the timers that can fire next. */
  get firable(): readonly string[] {
    return this.timers.flatMap(({ name }, i) => (this.#zoneAtFiring(i + 1) ? [name] : []));
  }

  /** Returns the timers at the moment that `name` fires. If `name` isn't pending, the timers are unchanged. */
  firing(name: string): PendingTimers {
    const index = this.timers.findIndex((timer) => timer.name === name);
    const timer = this.timers[index];
    if (timer === undefined) return this;
    const zone = this.#zoneAtFiring(index + 1);
    invariant(zone !== undefined, `Timer ${name} can't fire yet`);
    const now = millis(Math.max(this.now, timer.dueAt));
    return new PendingTimers(this.timers, zone, now).#without(name);
  }

  /** Sets or clears a timer. Steps take no time, so timers set in the same step keep their exact offsets. */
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

  /** Lets any amount of time pass without firing a timer. Call this after each step. */
  later(): PendingTimers {
    if (this.timers.length === 0) return this;
    const zone = closed(this.#zone.map((row, i) => row.map((it) => (i === 0 ? AT_MOST_ZERO : it))));
    invariant(zone !== undefined, 'Letting time pass must never produce an empty zone');
    return new PendingTimers(this.timers, zone, this.now);
  }

  /** Returns the same timers, with the clock moved forward to `ms` if it reads less than that. */
  at(ms: number): PendingTimers {
    return new PendingTimers(this.timers, this.#zone, millis(Math.max(this.now, ms)));
  }

  /** Returns the timer state after a restart: no pending timers, and a clock that's 1 ms later. */
  restarted(): PendingTimers {
    return new PendingTimers([], [[AT_MOST_ZERO]], millis(this.now + 1));
  }

  #without(name: string): PendingTimers {
    const index = this.timers.findIndex((timer) => timer.name === name);
    if (index < 0) return this;
    const zone = this.#zone.toSpliced(index + 1, 1).map((row) => row.toSpliced(index + 1, 1));
    return new PendingTimers(this.timers.toSpliced(index, 1), zone, this.now);
  }

  /** Returns the zone at this timer's firing, or undefined if it can't fire next. In a tie, the older timer wins. */
  #zoneAtFiring(index: number): Zone | undefined {
    const limit = (j: number): number => (j > 0 && j < index ? BELOW_ZERO : AT_MOST_ZERO);
    const row = (this.#zone[index] ?? []).map((bound, j) => Math.min(bound, limit(j)));
    const isPossible = row.every(
      (bound, j) => sum(bound, this.#zone[j]?.[index] ?? 0) >= AT_MOST_ZERO,
    );
    return isPossible ? closed(this.#zone.with(index, row)) : undefined;
  }
}

/** Tightens all bounds using Floyd-Warshall. Returns undefined if the bounds are contradictory. */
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

/** The event number for the first timer name. Later names count down from it. */
const FIRST_TIMER = START - 1;

/** Maps timer names to event numbers and back. */
export class TimerTable {
  readonly #names = new Interner<string>();

  nameOf(event: number): string {
    return this.#names.get(FIRST_TIMER - event);
  }

  eventOf(name: string): number {
    return FIRST_TIMER - this.#names.numberFor(name, () => name);
  }
}
