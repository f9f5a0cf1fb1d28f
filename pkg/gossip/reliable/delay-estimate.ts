/**
 * Estimates how long to wait for a message that usually arrives: the mean delay plus four times the mean
 * deviation, as weighted averages within bounds.
 *
 * Source: V. Jacobson 1988, "Congestion avoidance and control", appendix A. Added here: the estimate decays.
 * Delays measured under load say little once the load is over, and there may be no new samples to correct them.
 */

/** The weights of the latest sample. */
const MEAN_GAIN = 1 / 8;
const DEVIATION_GAIN = 1 / 4;
const DEVIATIONS = 4;

export interface DelayBounds {
  readonly minMs: number;
  readonly maxMs: number;
  readonly halvedMs?: number;
}

export class DelayEstimate {
  readonly #minMs: number;
  readonly #maxMs: number;
  readonly #halvedMs: number;
  #meanMs = 0;
  #deviationMs = 0;
  #sampledAt = 0;

  /**
   * The wait in ms lies between `minMs` and `maxMs`, and is `minMs` before the first sample. It is halved for
   * every `halvedMs` without samples; absent: never.
   */
  constructor({ minMs, maxMs, halvedMs = Infinity }: DelayBounds) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
    this.#halvedMs = halvedMs;
  }

  waitMs(now: number): number {
    const waitMs = this.#decayAt(now) * (this.#meanMs + DEVIATIONS * this.#deviationMs);
    return Math.min(this.#maxMs, Math.max(this.#minMs, waitMs));
  }

  /** Adds a measured delay. */
  sample(ms: number, now: number): void {
    const decay = this.#decayAt(now);
    this.#sampledAt = now;
    this.#meanMs *= decay;
    this.#deviationMs *= decay;
    const error = ms - this.#meanMs;
    this.#meanMs += MEAN_GAIN * error;
    this.#deviationMs += DEVIATION_GAIN * (Math.abs(error) - this.#deviationMs);
  }

  /** The share of the estimate that still counts. */
  #decayAt(now: number): number {
    return 0.5 ** Math.floor((now - this.#sampledAt) / this.#halvedMs);
  }
}
