/**
 * A compact form for many ids: for each origin, the first and the last counter of each run. Lists of ids on the
 * wire always have this form, with one entry per origin. (That is not checked: if a peer sends several entries
 * for an origin, some may be ignored.)
 */
import { badShape, asArray } from '../../../wire/schema.ts';
import { COUNTER_MAX, isOrigin, type RumorName } from '../rumor.ts';
import { getOrInsert } from '../../../core/maps.ts';

export interface IdSpan {
  readonly origin: string;
  /** First, last, first, last, ...: both ends of each run are included. */
  readonly runs: readonly number[];
}

/** The most ids in one message, which also bounds the work of reading it. */
export const IDS_MAX = 65_536;

/** @param names In any order, possibly with duplicates. O(k log k). */
export function spansOf(names: Iterable<RumorName>): IdSpan[] {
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

/** All ids, one by one. */
export function* namesIn(spans: readonly IdSpan[]): Generator<RumorName> {
  for (const { origin, runs } of spans) {
    for (let i = 0; i < runs.length; i += 2) {
      const last = runs[i + 1] ?? 0;
      for (let counter = runs[i] ?? 0; counter <= last; counter++) yield { origin, counter };
    }
  }
}

/** Whether `whole` contains all ids of `part`. The runs of both are in order. O(runs of both). */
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
 * Parses an incoming list of ids. Every rumor carries one, so a single function reads each entry.
 * @param idsMax A caller that does not visit each id may allow more than `IDS_MAX`.
 * @throws {LabError} `ERR_BAD_SHAPE`, also for more than `idsMax` ids.
 */
export function asIdSpans(value: unknown, path: string, idsMax = IDS_MAX): readonly IdSpan[] {
  const spans: IdSpan[] = [];
  let ids = 0;
  for (const entry of asArray(value, path, IDS_MAX)) {
    if (!isIdSpan(entry)) throw badShape(entry, path, 'an origin, and its counters in runs');
    const { runs } = entry;
    for (let i = 0; i < runs.length; i += 2) ids += (runs[i + 1] ?? 0) - (runs[i] ?? 0) + 1;
    if (ids > idsMax) throw badShape(value, path, `at most ${idsMax} ids`);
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
    // A run may have a single counter, and the next run begins after it.
    least = i % 2 === 0 ? counter : counter + 1;
  }
  return true;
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
