/**
 * The ids that this node has received, so that nothing is delivered twice.
 *
 * Memory is bounded: `originsMax` origins with `runsMax` runs of counters each. A gap in the counters that is
 * older than the horizon cannot be repaired, so it is given up, and its counters count as received. While an
 * origin is remembered, no rumor of it is delivered twice. An origin is forgotten when `originsMax` others have
 * sent rumors since, and then starts over.
 */
import type { RumorName } from '../rumor.ts';
import type { IdSpan } from './id-spans.ts';
import { LruMap } from './lru.ts';
import type { ReliableSettings } from './settings.ts';

/** The counters from `first` to `last`; `gapAt` is when the gap below was found. */
interface Run {
  first: number;
  last: number;
  readonly gapAt: number;
}

/**
 * A set of counters that contains nearly all of 1, 2, 3, ...: all counters up to a watermark, and runs above it.
 * Between the runs are gaps, whose counters have not arrived yet.
 *
 * Bounded: when there are too many runs, the oldest gap is given up, and so are gaps found before a given time.
 * Their counters then count as members of the set.
 */
export class CounterSet {
  /** Ascending, each with a gap below it. Lower gaps are older. */
  readonly #runs: Run[] = [];
  #watermark = 0;

  /** The number of runs above the watermark. */
  get runs(): number {
    return this.#runs.length;
  }

  /** The set contains all counters up to this one. */
  get watermark(): number {
    return this.#watermark;
  }

  has(counter: number): boolean {
    if (counter <= this.#watermark) return true;
    const run = this.#runs[this.#runIndexAt(counter)];
    return run !== undefined && counter <= run.last;
  }

  /** The whole set: first, last, first, last, ... of each run, ascending. O(runs). */
  get ranges(): number[] {
    const watermark = this.#watermark === 0 ? [] : [1, this.#watermark];
    return [...watermark, ...this.#runs.flatMap(({ first, last }) => [first, last])];
  }

  /** The counters of a range that are not in the set. O(counters above the watermark). */
  *missingIn(first: number, last: number): Generator<number> {
    for (let counter = Math.max(first, this.#watermark + 1); counter <= last; counter++) {
      if (!this.has(counter)) yield counter;
    }
  }

  /**
   * Adds a counter. O(runs), but usually it is the next one.
   * @returns false when the counter was already in the set.
   */
  add(counter: number, now: number, runsMax: number): boolean {
    if (this.#runs.length === 0 && counter === this.#watermark + 1) {
      this.#watermark = counter;
      return true;
    }
    if (this.has(counter)) return false;
    this.#insert(counter, now, runsMax);
    return true;
  }

  /** Gives up all gaps found before a time. */
  giveUpBefore(time: number): void {
    for (let run = this.#runs[0]; run !== undefined && run.gapAt < time; run = this.#runs[0]) {
      this.#giveUpGap();
    }
  }

  #insert(counter: number, now: number, runsMax: number): void {
    const index = this.#runIndexAt(counter);
    const [under, over] = [this.#runs[index], this.#runs[index + 1]];
    const lastUnder = under?.last ?? this.#watermark;
    const touchesOver = over?.first === counter + 1;
    if (lastUnder === counter - 1) {
      const last = touchesOver ? over.last : counter;
      if (touchesOver) this.#runs.splice(index + 1, 1);
      if (under === undefined) this.#watermark = last;
      else under.last = last;
    } else if (touchesOver) {
      over.first = counter;
    } else {
      const gapAt = over?.gapAt ?? now;
      this.#runs.splice(index + 1, 0, { first: counter, last: counter, gapAt });
      if (this.#runs.length > runsMax) this.#giveUpGap();
    }
  }

  #giveUpGap(): void {
    this.#watermark = this.#runs.shift()?.last ?? this.#watermark;
  }

  /** The index of the last run that begins at or below a counter; -1 when there is none. */
  #runIndexAt(counter: number): number {
    let index = this.#runs.length - 1;
    while (index >= 0 && (this.#runs[index]?.first ?? 0) > counter) index -= 1;
    return index;
  }
}

type SeenSettings = Pick<ReliableSettings, 'originsMax' | 'runsMax' | 'horizonMs'>;

const NO_COUNTERS = new CounterSet();

export class SeenIds {
  readonly #settings: SeenSettings;
  readonly #origins: LruMap<CounterSet>;

  constructor(settings: SeenSettings) {
    this.#settings = settings;
    this.#origins = new LruMap(settings.originsMax);
  }

  has({ origin, counter }: RumorName, now: number): boolean {
    const counters = this.#origins.get(origin);
    if (counters === undefined) return false;
    counters.giveUpBefore(now - this.#settings.horizonMs);
    return counters.has(counter);
  }

  /** All ids received. O(origins + runs). */
  spans(): IdSpan[] {
    return Array.from(this.#origins.entries(), ([origin, { ranges }]) => ({
      origin,
      runs: ranges,
    }));
  }

  /** Whether all ids of a span and all before them were received, which is the usual case. */
  hasAllUpTo({ origin, runs }: IdSpan): boolean {
    return (runs.at(-1) ?? 0) <= (this.#origins.peek(origin)?.watermark ?? 0);
  }

  /** The ids of a span that were not received. Counters up to the watermark take no time. */
  *unseenIn({ origin, runs }: IdSpan): Generator<RumorName> {
    const counters = this.#origins.peek(origin) ?? NO_COUNTERS;
    for (let i = 0; i < runs.length; i += 2) {
      for (const counter of counters.missingIn(runs[i] ?? 0, runs[i + 1] ?? 0)) {
        yield { origin, counter };
      }
    }
  }

  /** @returns false when the id was received before. */
  add(name: RumorName, now: number): boolean {
    const { runsMax, horizonMs } = this.#settings;
    let counters = this.#origins.get(name.origin);
    if (counters === undefined) {
      counters = new CounterSet();
      this.#origins.add(name.origin, counters);
    }
    counters.giveUpBefore(now - horizonMs);
    return counters.add(name.counter, now, runsMax);
  }
}
