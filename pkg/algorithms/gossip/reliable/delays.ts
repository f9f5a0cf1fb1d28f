/** Adaptive timing for reliable gossip: timeouts for payloads, responses, and acks, and delays for control messages. */
import type { ReliableSettings } from './settings.ts';

/** The weights given to the newest sample in the moving averages of the mean and the deviation. */
const MEAN_GAIN = 1 / 8;
const DEVIATION_GAIN = 1 / 4;
const DEVIATIONS = 4;

interface DelayBounds {
  readonly minMs: number;
  readonly maxMs: number;
  readonly halvedMs?: number;
}

/**
 * Estimates how long to wait for a message that usually arrives. The timeout is the mean delay plus four times the mean
 * deviation (both moving averages), clamped to a range.
 *
 * Source: V. Jacobson 1988, "Congestion avoidance and control", appendix A. We also let the estimate decay, because
 * delays measured under load are misleading once the load is gone, and there might be no new samples to correct them.
 */
export class DelayEstimate {
  readonly #minMs: number;
  readonly #maxMs: number;
  readonly #halvedMs: number;
  #meanMs = 0;
  #deviationMs = 0;
  #sampledAt = 0;

  /**
   * The timeout starts at `minMs` and stays between `minMs` and `maxMs`. If `halvedMs` is set, the estimate is halved
   * for every `halvedMs` that passes without a sample.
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

  /** Returns the fraction of the estimate that remains after decay. */
  #decayAt(now: number): number {
    return 0.5 ** Math.floor((now - this.#sampledAt) / this.#halvedMs);
  }
}

/** The factor by which one sample moves a running median. */
const MEDIAN_STEP = 1.25;

/**
 * A running estimate of a median, clamped to a range. A high sample multiplies the estimate by a fixed factor, and a
 * low sample divides it by the same factor, so even extreme outliers have little effect unless they persist.
 *
 * Source: Q. Ma, S. Muthukrishnan, M. Sandler 2013, "Frugal streaming for estimating quantiles". Our steps are
 * proportional to the estimate, because delays range from milliseconds to seconds.
 */
export class RunningMedian {
  readonly #min: number;
  readonly #max: number;
  #estimate: number;

  /** The estimate starts at `min`, which must be positive. */
  constructor({ min, max }: { readonly min: number; readonly max: number }) {
    this.#min = min;
    this.#max = max;
    this.#estimate = min;
  }

  get estimate(): number {
    return this.#estimate;
  }

  sample(value: number): void {
    const next = this.#estimate * (value > this.#estimate ? MEDIAN_STEP : 1 / MEDIAN_STEP);
    this.#estimate = Math.min(this.#max, Math.max(this.#min, next));
  }
}

type PaceSettings = Pick<ReliableSettings, 'paceMs' | 'paceMsMax'>;

/** The estimated rumor rate decays to 1/e of its value after this many ms without a rumor. */
const RATE_DECAY_MS = 1000;

/**
 * Computes how long control messages can be delayed. The delay grows with the rumor rate (an exponentially decaying
 * count) and the number of nodes, so that control messages never cost more than the rumors themselves.
 */
export class ControlDelay {
  readonly #settings: PaceSettings;
  #rate = 0;
  #countedAt = 0;

  constructor(settings: PaceSettings) {
    this.#settings = settings;
  }

  /** Counts a new rumor toward the rumor rate. `waitMs` subtracts 1 from the rate, so a lone rumor causes no delay. */
  countRumor(now: number): void {
    this.#rate = this.#rateAt(now) + 1;
    this.#countedAt = now;
  }

  /**
   * @param nodes The number of participants.
   * @returns a delay in ms, from 0 to `paceMsMax`.
   */
  waitMs(now: number, nodes: number): number {
    const { paceMs, paceMsMax } = this.#settings;
    return Math.min(paceMsMax, paceMs * nodes * Math.max(0, this.#rateAt(now) - 1));
  }

  /** Returns the recent rate in rumors per second. */
  #rateAt(now: number): number {
    return this.#rate * Math.exp((this.#countedAt - now) / RATE_DECAY_MS);
  }
}
