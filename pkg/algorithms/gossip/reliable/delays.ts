/** The adaptive waits of reliable gossip: for payloads and replies, for acks, and for control messages. */
import type { ReliableSettings } from './settings.ts';

/** The weights of the latest sample. */
const MEAN_GAIN = 1 / 8;
const DEVIATION_GAIN = 1 / 4;
const DEVIATIONS = 4;

interface DelayBounds {
  readonly minMs: number;
  readonly maxMs: number;
  readonly halvedMs?: number;
}

/**
 * Estimates how long to wait for a message that usually arrives: the mean delay plus four times the mean
 * deviation, as weighted averages within bounds.
 *
 * Source: V. Jacobson 1988, "Congestion avoidance and control", appendix A. Added here: the estimate decays.
 * Delays measured under load say little once the load is over, and there may be no new samples to correct them.
 */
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

/** The factor by which one sample moves a running median. */
const MEDIAN_STEP = 1.25;

/**
 * A running estimate of a median, within bounds. Each sample above the estimate raises it by a fixed share, and
 * each sample below lowers it by the same share. So outliers have little effect, however large, unless they
 * persist.
 *
 * Source: Q. Ma, S. Muthukrishnan, M. Sandler 2013, "Frugal streaming for estimating quantiles". Here steps are
 * a share of the estimate, as delays range from milliseconds to seconds.
 */
export class RunningMedian {
  readonly #min: number;
  readonly #max: number;
  #estimate: number;

  /** The estimate starts at `min`, which is above 0. */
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

/** After this many ms without a rumor, the rate is 1/e of its earlier value. */
const RATE_DECAY_MS = 1000;

/**
 * How long control messages about rumors may wait. The wait grows with the rate of rumors and the number of
 * nodes, so that control messages cost no more than the rumors themselves. The rate is a decaying count.
 */
export class ControlDelay {
  readonly #settings: PaceSettings;
  #rate = 0;
  #countedAt = 0;

  constructor(settings: PaceSettings) {
    this.#settings = settings;
  }

  /** Counts a new rumor. Waits computed for this rumor itself do not include it. */
  countRumor(now: number): void {
    this.#rate = this.#rateAt(now) + 1;
    this.#countedAt = now;
  }

  /**
   * @param nodes The number of participants.
   * @returns a wait in ms, from 0 to `paceMsMax`.
   */
  waitMs(now: number, nodes: number): number {
    const { paceMs, paceMsMax } = this.#settings;
    return Math.min(paceMsMax, paceMs * nodes * Math.max(0, this.#rateAt(now) - 1));
  }

  /** The recent number of rumors per second. */
  #rateAt(now: number): number {
    return this.#rate * Math.exp((this.#countedAt - now) / RATE_DECAY_MS);
  }
}
