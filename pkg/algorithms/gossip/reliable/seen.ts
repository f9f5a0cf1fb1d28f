/**
 * Tracks the rumor IDs that this node has received, so that no rumor is delivered twice.
 *
 * Memory is bounded by `originsMax` origins with `runsMax` runs of counters each. A gap that is older than `horizonMs`
 * can't be repaired, so it's abandoned, and its counters are treated as received. Deduplication is guaranteed for as
 * long as an origin is tracked. Once `originsMax` other origins have sent more recent rumors, the origin is evicted and
 * its IDs are forgotten.
 */
import type { ParsedRumorId } from '../rumor.ts';
import type { IdSpan } from './id-spans.ts';
import { LruMap } from './lru.ts';
import type { ReliableSettings } from './settings.ts';

/** The counters from `first` to `last`. `gapAt` is when the gap below this run was detected. */
interface Run {
  first: number;
  last: number;
  readonly gapAt: number;
}

/**
 * A mostly contiguous set of positive counters, stored as a watermark plus the runs above it. The set contains every
 * counter up to the watermark. The gaps between runs are counters that haven't arrived yet.
 *
 * To bound memory, the oldest gap is abandoned when there are too many runs. Gaps can also be abandoned by age. The
 * counters in an abandoned gap become members of the set.
 */
export class CounterSet {
  /** The runs in ascending order. A gap precedes each run, and earlier gaps in the list are older. */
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

  /** The whole set as sorted ranges, flattened as [first, last, first, last, ...]. O(runs). */
  get ranges(): number[] {
    const watermark = this.#watermark === 0 ? [] : [1, this.#watermark];
    return [...watermark, ...this.#runs.flatMap(({ first, last }) => [first, last])];
  }

  /** Yields the counters in a range that aren't in the set. O(counters above the watermark). */
  *missingIn(first: number, last: number): Generator<number> {
    for (let counter = Math.max(first, this.#watermark + 1); counter <= last; counter++) {
      if (!this.has(counter)) yield counter;
    }
  }

  /**
   * Adds a counter. O(runs) in the worst case, but counters usually arrive in order.
   * @returns false if the counter was already in the set.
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

  /** Abandons all gaps that were detected before `time`. */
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

  /** Returns the index of the last run that starts at or below `counter`, or -1 if there isn't one. */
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

  has({ origin, counter }: ParsedRumorId, now: number): boolean {
    const counters = this.#origins.get(origin);
    if (counters === undefined) return false;
    counters.giveUpBefore(now - this.#settings.horizonMs);
    return counters.has(counter);
  }

  /** Returns all received IDs. O(origins + runs). */
  spans(): IdSpan[] {
    return Array.from(this.#origins.entries(), ([origin, { ranges }]) => ({
      origin,
      runs: ranges,
    }));
  }

  /** Whether every ID up to the end of the span has been received, which is the common case. */
  hasAllUpTo({ origin, runs }: IdSpan): boolean {
    return (runs.at(-1) ?? 0) <= (this.#origins.peek(origin)?.watermark ?? 0);
  }

  /** Yields the IDs in a span that haven't been received. Counters up to the watermark are skipped at no cost. */
  *unseenIn({ origin, runs }: IdSpan): Generator<ParsedRumorId> {
    const counters = this.#origins.peek(origin) ?? NO_COUNTERS;
    for (let i = 0; i < runs.length; i += 2) {
      for (const counter of counters.missingIn(runs[i] ?? 0, runs[i + 1] ?? 0)) {
        yield { origin, counter };
      }
    }
  }

  /** Marks an ID as received. Returns false if it was already marked. */
  add(name: ParsedRumorId, now: number): boolean {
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
