/**
 * Clock synchronization by the fault-tolerant midpoint, for n > 3f; nodes may lie.
 *
 * A logical clock shows the hardware clock, which drifts, plus a correction. Round r begins when the logical
 * clock shows T^r = T^0 + r P: then the node sends a message to all. For a time W it records when the messages
 * of others arrive. The message of a perfectly synchronized clock would arrive at T^r plus the mean of the known
 * delay bounds, so the difference is an estimate of how far the other clock is ahead. The estimate for the
 * node's own clock is 0. A missing message counts as if it had arrived at the end of the wait. The node drops
 * the f lowest and the f highest of the n estimates, and adds the midpoint of the others to its correction. When
 * the clock shows T^R the node is done.
 *
 * Facts, each with `local` (the hardware clock) and `value` (the logical clock, after the fact), in ms: `clock`
 * at the start; `round` {round}; `adjust` {round, by, heard: [[node, estimate], ...]}.
 *
 * Source: Welch and Lynch 1988.
 */

import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Effect, Event, Process } from '../../core/process.ts';
import { Inbox } from '../agreement/inbox.ts';
import { roundTime, type ClocksPlan } from './plan.ts';
import { invariant } from '../../core/errors.ts';
import { reduce } from '../agreement/multiset.ts';
import { tryParse, messages, type TypeOf, asInteger } from '../../wire/schema.ts';
import type { ClockFact } from '../agreement/facts.ts';

/** The first timer fires when the clock shows T^r, the second when the wait W is over. */
const [ROUND_TIMER, ADJUST_TIMER] = ['round', 'adjust'];

export class ClockNode implements Process<ClockMessage> {
  readonly #self: NodeId;
  readonly #plan: ClocksPlan;
  readonly #peers: readonly NodeId[];
  /** When the messages of others arrived, by the hardware clock, which corrections do not change. */
  readonly #arrivals: Inbox<Millis>;
  #effects: Effect<ClockMessage>[] = [];
  /** How far the logical clock is ahead of the hardware clock. */
  #correction: number;
  #round = 0;

  constructor(self: NodeId, plan: ClocksPlan) {
    this.#self = self;
    this.#plan = plan;
    this.#peers = plan.ids.filter((id) => id !== self);
    this.#arrivals = new Inbox(plan.rounds - 1);
    this.#correction = plan.inputs[self] ?? 0;
  }

  step(event: Event<ClockMessage>, now: Millis): readonly Effect<ClockMessage>[] {
    this.#effects = [];
    if (event.kind === 'start') this.#start(now);
    if (event.kind === 'message') this.#arrivals.record(event.body.round, event.from, now);
    if (event.kind === 'timer' && event.timer === ROUND_TIMER) this.#beginRound(now);
    if (event.kind === 'timer' && event.timer === ADJUST_TIMER) this.#adjust(now);
    return this.#effects;
  }

  view(): JsonObject {
    return {
      round: this.#round,
      correction: this.#correction,
      ...this.#arrivals.counters,
    };
  }

  #start(now: Millis): void {
    this.#emit({ kind: 'clock', ...this.#readings(now) });
    this.#awaitRound(now);
  }

  #awaitRound(now: Millis): void {
    const left = roundTime(this.#plan, this.#round) - (now + this.#correction);
    this.#setTimer(ROUND_TIMER, Math.max(0, left));
  }

  #beginRound(now: Millis): void {
    const round = this.#round;
    this.#emit({ kind: 'round', ...this.#readings(now), round });
    if (round === this.#plan.rounds) return;
    for (const to of this.#peers) {
      this.#effects.push({ kind: 'send', to, body: { kind: 'tick', round } });
    }
    this.#setTimer(ADJUST_TIMER, this.#plan.waitMs);
  }

  #adjust(now: Millis): void {
    const heard = this.#estimates();
    const by = faultTolerantMidpoint(
      heard.map(([, estimate]) => estimate),
      this.#plan.f,
    );
    this.#correction += by;
    this.#emit({ kind: 'adjust', ...this.#readings(now), round: this.#round, by, heard });
    this.#round += 1;
    this.#arrivals.open(this.#round);
    this.#awaitRound(now);
  }

  /** The estimates of how far each node's clock is ahead of this node's. */
  #estimates(): readonly (readonly [NodeId, number])[] {
    const { ids, delay, waitMs } = this.#plan;
    const meanDelay = (delay.minMs + delay.maxMs) / 2;
    const roundStart = roundTime(this.#plan, this.#round) - this.#correction;
    const arrivals = new Map(this.#arrivals.take(ids.length));
    return ids.map((id) => {
      if (id === this.#self) return [id, 0];
      return [id, roundStart + meanDelay - (arrivals.get(id) ?? roundStart + waitMs)];
    });
  }

  #readings(now: Millis): Pick<ClockFact, 'local' | 'value'> {
    return { local: now, value: now + this.#correction };
  }

  #emit(fact: ClockFact): void {
    this.#effects.push({ kind: 'emit', fact });
  }

  #setTimer(timer: string, ms: number): void {
    this.#effects.push({ kind: 'setTimer', timer, afterMs: millis(ms) });
  }
}

/**
 * The fault-tolerant midpoint: drops the f lowest and the f highest estimates, and returns the midpoint of the
 * rest.
 *
 * Let all but f of n > 3f estimates have an error of at most x. Then the result lies within x of the range of
 * the true values. The results of two nodes differ by at most half of that range plus 2x: at least one true
 * value is neither below the remaining range of one node nor above that of the other.
 *
 * Source: Welch and Lynch, "A new fault-tolerant algorithm for clock synchronization" (Information and
 * Computation 77, 1988), mid(reduce(ARR)).
 *
 * @param estimates In any order, more than 2f of them.
 */
export function faultTolerantMidpoint(estimates: readonly number[], f: number): number {
  const kept = reduce(
    estimates.toSorted((a, b) => a - b),
    f,
  );
  const [lowest, highest] = [kept[0], kept.at(-1)];
  invariant(
    lowest !== undefined && highest !== undefined,
    'the midpoint needs more than 2f estimates',
  );
  return (lowest + highest) / 2;
}

/** "My clock shows the time of `round` now." What counts is the time of its arrival. */
const clockMessage = messages({ tick: { round: asInteger } });
export type ClockMessage = TypeOf<typeof clockMessage>;
export const parseClockMessage = tryParse(clockMessage);
