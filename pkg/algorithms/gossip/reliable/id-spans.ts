/**
 * A compact encoding for sets of rumor IDs. For each origin, it stores the first and last counter of each consecutive
 * run. ID lists are always sent in this form, with one entry per origin. The parser doesn't enforce that, so if a peer
 * sends several entries for the same origin, some of the entries might be ignored.
 */
import { badShape, asArray } from '../../../wire/schema.ts';
import { COUNTER_MAX, isOrigin, type ParsedRumorId } from '../rumor.ts';
import { getOrInsert } from '../../../core/maps.ts';

export interface IdSpan {
  readonly origin: string;
  /** Inclusive ranges, flattened as [first, last, first, last, ...]. */
  readonly runs: readonly number[];
}

/** The maximum number of IDs in one message. This limit also bounds the cost of processing a message. */
export const IDS_MAX = 65_536;

/** Encodes IDs as spans. The IDs can be in any order and contain duplicates. O(k log k). */
export function spansOf(names: Iterable<ParsedRumorId>): IdSpan[] {
  const byOrigin = new Map<string, number[]>();
  for (const { origin, counter } of names) {
    getOrInsert(byOrigin, origin, () => []).push(counter);
  }
  return Array.from(byOrigin, ([origin, counters]) => ({ origin, runs: runsOf(counters) }));
}

function runsOf(counters: number[]): number[] {
  const runs: number[] = [];
  let last = -1;
  for (const counter of counters.toSorted((a, b) => a - b)) {
    if (runs.length > 0 && counter <= last + 1) {
      runs[runs.length - 1] = counter;
    } else {
      runs.push(counter, counter);
    }
    last = counter;
  }
  return runs;
}

/** Iterates over the individual IDs in the spans. */
export function* namesIn(spans: readonly IdSpan[]): Generator<ParsedRumorId> {
  for (const { origin, runs } of spans) {
    for (let i = 0; i < runs.length; i += 2) {
      const last = runs[i + 1] ?? 0;
      for (let counter = runs[i] ?? 0; counter <= last; counter++) yield { origin, counter };
    }
  }
}

/** Whether `whole` contains every ID in `part`. Both must have sorted runs. Linear in the total number of runs. */
export function spansCover(whole: readonly IdSpan[], part: readonly IdSpan[]): boolean {
  const byOrigin = new Map(whole.map(({ origin, runs }) => [origin, runs]));
  return part.every(({ origin, runs }) => runsCover(byOrigin.get(origin) ?? [], runs));
}

function runsCover(whole: readonly number[], part: readonly number[]): boolean {
  let at = 0;
  for (let i = 0; i < part.length; i += 2) {
    const [first = 0, last = first] = [part[i], part[i + 1]];
    while ((whole[at + 1] ?? Infinity) < last) at += 2;
    if ((whole[at] ?? Infinity) > first) return false;
  }
  return true;
}

/**
 * Parses an incoming ID list. Every rumor carries such a list, so the entries are validated by hand for speed.
 * @param idsMax Callers that don't iterate over individual IDs can allow more than `IDS_MAX`.
 * @throws {LabError} `ERR_BAD_SHAPE` if the list is malformed or has more than `idsMax` IDs.
 */
export function asIdSpans(value: unknown, path: string, idsMax = IDS_MAX): readonly IdSpan[] {
  const spans: IdSpan[] = [];
  let ids = 0;
  for (const entry of asArray(value, path, IDS_MAX)) {
    if (!isIdSpan(entry)) throw badShape(entry, path, 'an origin with a list of counter ranges');
    const { runs } = entry;
    for (let i = 0; i < runs.length; i += 2) ids += (runs[i + 1] ?? 0) - (runs[i] ?? 0) + 1;
    if (ids > idsMax) throw badShape(value, path, `at most ${idsMax} IDs`);
    spans.push(entry);
  }
  return spans;
}

function isIdSpan(value: unknown): value is IdSpan {
  if (typeof value !== 'object' || value === null) return false;
  if (!('origin' in value && 'runs' in value)) return false;
  const { origin, runs }: { readonly origin: unknown; readonly runs: unknown } = value;
  if (!isOrigin(origin) || !Array.isArray(runs) || runs.length % 2 !== 0) return false;
  let least = 1;
  for (let i = 0; i < runs.length; i++) {
    const counter: unknown = runs[i];
    if (!Number.isInteger(counter) || typeof counter !== 'number') return false;
    if (counter < least || counter > COUNTER_MAX) return false;
    // A run can consist of a single counter, but the next run must start after it.
    least = i % 2 === 0 ? counter : counter + 1;
  }
  return true;
}

/**
 * A set of IDs, stored as runs of counters for each origin. Set operations work on whole runs rather than individual
 * IDs, because a few runs can cover thousands of IDs.
 */
export class SpanSet {
  /** Each origin's sorted ranges, flattened as [first, last, first, last, ...]. Ranges never touch or overlap. */
  readonly #runs = new Map<string, number[]>();

  get spans(): IdSpan[] {
    return Array.from(this.#runs, ([origin, runs]) => ({ origin, runs: [...runs] }));
  }

  /** Adds an ID. O(log runs), or O(runs) if it has to splice the middle of the list. */
  add({ origin, counter }: ParsedRumorId): void {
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

  /** Removes an ID. O(log runs), or O(runs) if it has to splice the middle of the list. */
  delete({ origin, counter }: ParsedRumorId): void {
    const runs = this.#runs.get(origin) ?? [];
    const at = runAt(runs, counter);
    const [first, last] = [runs[at] ?? Infinity, runs[at + 1] ?? 0];
    if (counter < first || counter > last) return;
    const left = first < counter ? [first, counter - 1] : [];
    const right = counter < last ? [counter + 1, last] : [];
    runs.splice(at, 2, ...left, ...right);
    if (runs.length === 0) this.#runs.delete(origin);
  }

  /** Returns the IDs in this set that are not in `spans`. O(runs). */
  minus(spans: readonly IdSpan[]): IdSpan[] {
    return subtractSpans(this.spans, spans);
  }

  /** Returns the IDs in `spans` that are not in this set. O(runs). */
  missingFrom(spans: readonly IdSpan[]): IdSpan[] {
    return subtractSpans(spans, this.spans);
  }
}

/** Returns the index of the last run that starts at or below `counter`, or -2 if there isn't one. */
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

/** Subtracts the runs in `those` from the runs in `these`. Both lists must be sorted. */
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
