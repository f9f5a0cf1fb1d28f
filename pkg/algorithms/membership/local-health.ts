/**
 * The health of this node: a score from 0 (healthy) up to a bound. Its periods and timeouts are (score + 1)
 * times as long, so an unhealthy node accuses others later.
 *
 * Source: A. Dadgar, J. Phillips, J. Currey 2018, "Lifeguard: Local Health Awareness for More Accurate Failure
 * Detection", section IV.A, as in memberlist: if a probe fails and all helpers sent a nack, that is evidence
 * against the target and not against this node. Added here: late timers, which a process can measure on its own
 * event loop.
 */
import type { MembershipEffects } from './effects.ts';
import type { MembershipSettings } from './settings.ts';

/** The most points that one late event costs: a process that was stopped for long is healthy again soon after. */
const LATE_POINTS_MAX = 2;

export class LocalHealth {
  readonly #effects: MembershipEffects;
  readonly #settings: MembershipSettings;
  #score = 0;

  constructor(effects: MembershipEffects, settings: MembershipSettings) {
    this.#effects = effects;
    this.#settings = settings;
  }

  get score(): number {
    return this.#score;
  }

  /** Scales a time by this node's health. */
  scale(ms: number): number {
    return ms * (this.#score + 1);
  }

  /** Positive points make the score worse, negative ones better. */
  add(points: number): void {
    const score = Math.min(this.#settings.healthMax, Math.max(0, this.#score + points));
    if (score === this.#score) return;
    this.#score = score;
    this.#effects.emit({ kind: 'health', score });
  }

  /**
   * Worsens the score if an event came too long after it was due.
   * @returns whether a delay of `ms` counts as too late.
   */
  recordLateness(ms: number): boolean {
    const points = Math.min(LATE_POINTS_MAX, Math.floor(ms / this.#settings.lagMs));
    if (points > 0) this.add(points);
    return points > 0;
  }
}
