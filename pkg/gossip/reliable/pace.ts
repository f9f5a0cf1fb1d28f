/**
 * How long control messages about rumors may wait. The wait grows with the rate of rumors and the number of
 * nodes, so that control messages cost no more than the rumors themselves. The rate is a decaying count.
 */
import type { ReliableSettings } from './settings.ts';

type PaceSettings = Pick<ReliableSettings, 'paceMs' | 'paceMsMax'>;

/** After this many ms without a rumor, the rate is 1/e of its earlier value. */
const RATE_DECAY_MS = 1000;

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
