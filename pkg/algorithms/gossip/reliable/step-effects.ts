/** Collects the effects that the reliable gossip components produce during a step, and tracks timer deadlines. */
import { millis, type NodeId } from '../../../core/ids.ts';
import type { Effect } from '../../../core/process.ts';
import type { ReliableMessage } from './message.ts';
import type { GossipFact } from '../facts.ts';

/** The protocol's timers. At most one instance of each runs at a time. */
type TimerName = 'lazy' | 'graft' | 'ack' | 'ask' | 'sync';

/** If a timer fires slightly early, it's set again with this delay rather than a delay of 0 ms. */
const TIMER_MIN_MS = 1;

/** The timers that trigger requests for missing data. */
const REQUEST_TIMERS: readonly TimerName[] = ['graft', 'ask'];

/** A timer that's more than this many ms late suggests a busy process, so the missing data may already be queued. */
const LATE_MS = 20;

export class StepEffects {
  #effects: Effect<ReliableMessage>[] = [];
  /** When each running timer is due. */
  readonly #dueAt = new Map<TimerName, number>();
  /** Timers that fired late and have been postponed once. */
  readonly #postponed = new Set<TimerName>();
  #now = 0;

  begin(now: number): void {
    this.#now = now;
  }

  get now(): number {
    return this.#now;
  }

  send(to: NodeId, body: ReliableMessage): void {
    this.#effects.push({ kind: 'send', to, body });
  }

  emit(fact: GossipFact): void {
    this.#effects.push({ kind: 'emit', fact });
  }

  isSet(timer: TimerName): boolean {
    return this.#dueAt.has(timer);
  }

  /** Sets a timer to fire at `at`, unless it's already due to fire by then. */
  wakeAt(timer: TimerName, at: number): void {
    if ((this.#dueAt.get(timer) ?? Infinity) <= at) return;
    this.#dueAt.set(timer, at);
    const afterMs = millis(Math.max(TIMER_MIN_MS, at - this.#now));
    this.#effects.push({ kind: 'setTimer', timer, afterMs });
  }

  /** Like `wakeAt`, but takes a delay instead of an absolute time. */
  wakeAfter(timer: TimerName, afterMs: number): void {
    this.wakeAt(timer, this.#now + afterMs);
  }

  cancel(timer: TimerName): void {
    if (this.#dueAt.delete(timer)) this.#effects.push({ kind: 'clearTimer', timer });
  }

  /**
   * Records that a timer has fired. If one of the `REQUEST_TIMERS` fires late, it's postponed once so that the node
   * can process its queued messages before requesting data.
   * @returns the timer's name, or undefined if it was postponed or belongs to another protocol.
   */
  onTimer(timer: string): TimerName | undefined {
    for (const [name, dueAt] of this.#dueAt) {
      if (name !== timer) continue;
      this.#dueAt.delete(name);
      const waited = this.#postponed.delete(name);
      const late = this.#now - dueAt > LATE_MS && REQUEST_TIMERS.includes(name);
      if (waited || !late) return name;
      this.#postponed.add(name);
      this.wakeAfter(name, TIMER_MIN_MS);
      return undefined;
    }
    return undefined;
  }

  /** Ends the step and returns its effects. */
  take(): readonly Effect<ReliableMessage>[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
