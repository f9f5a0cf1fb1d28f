/**
 * Clock synchronization using the fault-tolerant midpoint. It tolerates f Byzantine nodes if n > 3f.
 *
 * A node's logical clock is its drifting hardware clock plus a correction. Round r starts when the logical clock reads
 * T^r = T^0 + r P. The node then broadcasts a message, and records the arrival times of its peers' messages for a
 * duration W. A message from a perfectly synchronized clock would arrive at T^r plus the mean of the known delay
 * bounds, so the difference from that time estimates how far ahead the sender's clock is. The estimate for the node's
 * own clock is 0, and a missing message is treated as arriving at the end of the wait. The node drops the f lowest and
 * f highest of the n estimates and adds the midpoint of the rest to its correction. The node stops when its clock reads
 * T^R.
 *
 * The node emits `clock` when it starts, then `round` {round} and `adjust` {round, by, heard: [[node, estimate], ...]}.
 * Each event includes `local` (the hardware clock) and `value` (the logical clock after the event), in milliseconds.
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

/** `ROUND_TIMER` fires at the start of a round, and `ADJUST_TIMER` fires after the wait for the peers' messages. */
const [ROUND_TIMER, ADJUST_TIMER] = ['round', 'adjust'];

export class ClockNode implements Process<ClockMessage> {
  readonly #self: NodeId;
  readonly #plan: ClocksPlan;
  readonly #peers: readonly NodeId[];
  /** The arrival times of the peers' messages. We use the hardware clock because corrections don't affect it. */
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

  get buffered(): number {
    return this.#arrivals.buffered;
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

  /** Estimates how far each node's clock is ahead of this node's clock. */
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
 * Drops the f lowest and f highest estimates and returns the midpoint of the rest.
 *
 * Suppose that all but f of the n > 3f estimates are off by at most x. Then the result is within x of the range of the
 * true values. Two nodes' results differ by at most half that range plus 2x, because at least one true value is neither
 * below one node's trimmed range nor above the other's.
 *
 * Source: mid(reduce(ARR)) in Welch and Lynch, "A new fault-tolerant algorithm for clock synchronization" (Information
 * and Computation 77, 1988).
 *
 * @param estimates More than 2f estimates, in any order.
 */
export function faultTolerantMidpoint(estimates: readonly number[], f: number): number {
  const kept = reduce(
    estimates.toSorted((a, b) => a - b),
    f,
  );
  const [lowest, highest] = [kept[0], kept.at(-1)];
  invariant(
    lowest !== undefined && highest !== undefined,
    'The fault-tolerant midpoint requires more than 2f estimates',
  );
  return (lowest + highest) / 2;
}

/** Announces that the sender's clock has reached the start of `round`. Receivers use the message's arrival time. */
const clockMessage = messages({ tick: { round: asInteger } });
export type ClockMessage = TypeOf<typeof clockMessage>;
export const parseClockMessage = tryParse(clockMessage);
