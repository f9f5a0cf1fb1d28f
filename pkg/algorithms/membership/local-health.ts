/**
 * Tracks this node's local health as a score from 0 (healthy) up to a limit. Protocol periods and timeouts are
 * multiplied by (score + 1), so an unhealthy node is slower to suspect others.
 *
 * Source: A. Dadgar, J. Phillips, J. Currey 2018, "Lifeguard: Local Health Awareness for More Accurate Failure
 * Detection", section IV.A. As in memberlist, if a probe fails but every helper sent a nack, the failure counts against
 * the target rather than this node. We also penalize late timers, which a process can detect on its own event loop.
 */
import type { MembershipEffects } from './effects.ts';
import type { MembershipSettings } from './settings.ts';

/** Caps the penalty for one late event, so that a process recovers quickly after a long pause. */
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

  /** Scales a duration by this node's local health multiplier. */
  scale(ms: number): number {
    return ms * (this.#score + 1);
  }

  /** Adjusts the score. Positive points make it worse, and negative points improve it. */
  add(points: number): void {
    const score = Math.min(this.#settings.healthMax, Math.max(0, this.#score + points));
    if (score === this.#score) return;
    this.#score = score;
    this.#effects.emit({ kind: 'health', score });
  }

  /**
   * Penalizes this node if an event was handled too long after it was due.
   * @returns whether a delay of `ms` counts as too late.
   */
  recordLateness(ms: number): boolean {
    const points = Math.min(LATE_POINTS_MAX, Math.floor(ms / this.#settings.lagMs));
    if (points > 0) this.add(points);
    return points > 0;
  }
}
