/**
 * The rumors that this node can send again: the latest ones, bounded by number, bytes and age. A rumor that no
 * live node stores any more cannot be repaired.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { textHash } from '../../core/random.ts';
import type { RumorId, RumorName } from '../rumor.ts';
import type { ReliableSettings } from './settings.ts';
import type { IdSpan } from './id-spans.ts';

type StoreSettings = Pick<ReliableSettings, 'storeMax' | 'storeBytesMax' | 'horizonMs'>;

/** A rumor as this node stores it. */
export interface StoredRumor {
  readonly id: RumorId;
  readonly name: RumorName;
  readonly root: NodeId;
  /** Whether the root sends the rumor to all nodes itself, so that others forward it only on request. */
  readonly direct: boolean;
  /** The number of links that the rumor crossed to reach this node. */
  readonly hops: number;
  readonly payload: Json;
  readonly bytes: number;
  /** When the rumor started, by this node's clock. */
  readonly bornAt: number;
}

/** Distinguishes stores with different rumors: equal stores have equal checksums, different ones rarely. */
export interface Checksum {
  readonly count: number;
  /** The sum of 32-bit hashes of the ids, modulo 2^32. */
  readonly sum: number;
}

export class RumorStore {
  readonly #settings: StoreSettings;
  readonly #rumors = new Map<RumorId, StoredRumor>();
  readonly #ids = new SpanSet();
  #bytes = 0;
  #sum = 0;

  constructor(settings: StoreSettings) {
    this.#settings = settings;
  }

  get size(): number {
    return this.#rumors.size;
  }

  get(id: RumorId): StoredRumor | undefined {
    return this.#rumors.get(id);
  }

  /** Stores a rumor. If there is no room, the oldest ones are dropped. */
  add(rumor: StoredRumor): void {
    const { storeMax, storeBytesMax } = this.#settings;
    this.#rumors.set(rumor.id, rumor);
    this.#ids.add(rumor.name);
    this.#updateTotals(rumor, 1);
    for (const oldest of this.#rumors.values()) {
      if (oldest === rumor) return;
      if (this.#rumors.size <= storeMax && this.#bytes <= storeBytesMax) return;
      this.#remove(oldest);
    }
  }

  /** Drops the rumors beyond the horizon. O(size). */
  expire(now: number): void {
    for (const rumor of this.#rumors.values()) {
      if (now - rumor.bornAt > this.#settings.horizonMs) this.#remove(rumor);
    }
  }

  /** The ids of all stored rumors. */
  get ids(): SpanSet {
    return this.#ids;
  }

  get checksum(): Checksum {
    return { count: this.#rumors.size, sum: this.#sum };
  }

  #remove(rumor: StoredRumor): void {
    this.#rumors.delete(rumor.id);
    this.#ids.delete(rumor.name);
    this.#updateTotals(rumor, -1);
  }

  #updateTotals({ id, bytes }: StoredRumor, sign: 1 | -1): void {
    this.#bytes += sign * bytes;
    this.#sum = (this.#sum + sign * textHash(id)) >>> 0;
  }
}

/**
 * A set of ids as runs of counters by origin. Two sets are compared by runs and not by ids: there may be
 * thousands of ids in a few runs.
 */
export class SpanSet {
  /** First, last, first, last, ...: ascending, with a gap between any two runs. */
  readonly #runs = new Map<string, number[]>();

  get spans(): IdSpan[] {
    return Array.from(this.#runs, ([origin, runs]) => ({ origin, runs: [...runs] }));
  }

  /** O(log runs), or O(runs) in the middle. */
  add({ origin, counter }: RumorName): void {
    const runs = this.#runs.get(origin) ?? [];
    if (runs.length === 0) this.#runs.set(origin, runs);
    const at = runAt(runs, counter);
    const [last, next] = [runs[at + 1], runs[at + 2]];
    if (last !== undefined && counter <= last) return;
    const [follows, meets] = [last === counter - 1, next === counter + 1];
    if (follows && meets) runs.splice(at + 1, 2);
    else if (follows) runs[at + 1] = counter;
    else if (meets) runs[at + 2] = counter;
    else runs.splice(at + 2, 0, counter, counter);
  }

  /** O(log runs), or O(runs) in the middle. */
  delete({ origin, counter }: RumorName): void {
    const runs = this.#runs.get(origin) ?? [];
    const at = runAt(runs, counter);
    const [first, last] = [runs[at] ?? Infinity, runs[at + 1] ?? 0];
    if (counter < first || counter > last) return;
    const left = first < counter ? [first, counter - 1] : [];
    const right = counter < last ? [counter + 1, last] : [];
    runs.splice(at, 2, ...left, ...right);
    if (runs.length === 0) this.#runs.delete(origin);
  }

  /** The ids in this set that are not in `spans`. O(runs). */
  minus(spans: readonly IdSpan[]): IdSpan[] {
    return subtractSpans(this.spans, spans);
  }

  /** The ids in `spans` that are not in this set. O(runs). */
  missingFrom(spans: readonly IdSpan[]): IdSpan[] {
    return subtractSpans(spans, this.spans);
  }
}

/** The index of the last run that begins at or below a counter; -2 when there is none. */
function runAt(runs: readonly number[], counter: number): number {
  let [low, high] = [0, runs.length / 2];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((runs[2 * middle] ?? 0) <= counter) low = middle + 1;
    else high = middle;
  }
  return 2 * (low - 1);
}

function subtractSpans(these: readonly IdSpan[], those: readonly IdSpan[]): IdSpan[] {
  const others = new Map(those.map(({ origin, runs }) => [origin, runs]));
  return these
    .map(({ origin, runs }) => ({ origin, runs: subtractRuns(runs, others.get(origin) ?? []) }))
    .filter(({ runs }) => runs.length > 0);
}

/** The runs of `these` without those of `those`. Both lists are ascending. */
function subtractRuns(these: readonly number[], those: readonly number[]): number[] {
  const left: number[] = [];
  let other = 0;
  for (let i = 0; i < these.length; i += 2) {
    let [first = 1, last = 0] = [these[i], these[i + 1]];
    while (other < those.length && (those[other + 1] ?? 0) < first) other += 2;
    for (let j = other; j < those.length && (those[j] ?? 0) <= last; j += 2) {
      const [from = 1, to = 0] = [those[j], those[j + 1]];
      if (from > first) left.push(first, from - 1);
      first = Math.max(first, to + 1);
    }
    if (first <= last) left.push(first, last);
  }
  return left;
}
