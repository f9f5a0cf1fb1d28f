/**
 * The checker for `broadcast` and `g-set`. It checks that elements stay in the set once they've been added. Source:
 * `jepsen.checker/set-full` 0.3.7, including its quirks, with one exception. Jepsen considers only the last read of the
 * whole run, so a node that never returns an element can pass. We also require the element in every final read.
 */
import type { BigJson } from '../../json.ts';
import type { OperationHistory, Op } from '../history.ts';
import type { CheckResult, Validity } from '../verdict.ts';
import { compareValues, jsonKeyOf, jsonListOf, opToJson, type ValueKey } from './values.ts';
import { itemAt } from '../../../core/item-at.ts';

interface SetFullOptions {
  /** The name of the operation that adds an element. The only other operation is `read`. */
  readonly add: 'broadcast' | 'add';
}

/** The maximum number of stale elements listed in the result, slowest first. */
const WORST_MAX = 8;

/** The final state of an element. */
interface ElementResult {
  readonly outcome: 'stable' | 'lost' | 'never-read';
  readonly element: Element;
  readonly lastAbsent: Op | undefined;
  /** How long the element took to become stable or lost, in whole milliseconds. 0 if it was never read. */
  readonly latencyMs: number;
}

interface Element {
  readonly value: BigJson;
  /** The first completion that proved the element exists. It belongs to the add or to a read that returned it. */
  known: Op | undefined;
  /** The invocation of the latest read that returned the element. */
  lastPresent: Op | undefined;
  /** The invocation of the latest read that omitted the element. Only covers the first `readsProcessed` reads. */
  lastAbsent: Op | undefined;
  /** How many reads this record covers, counted in completion order. Every read since has omitted the element. */
  readsProcessed: number;
  /** Whether a final read omitted the element, even though the element was known to exist before the read started. */
  isMissingAtEnd?: true;
}

export function checkSetFull(history: OperationHistory, options: SetFullOptions): CheckResult {
  const set = new SetFullChecker(options);
  for (const op of history) set.observe(op);
  return set.result();
}

/**
 * Processes operations one at a time in history order, so it doesn't have to store read results.
 *
 * A naive implementation compares every element with every read. Here, a read only touches the elements it returned.
 * Every read since an element was last seen must have omitted that element, and the `#latest` stack gives the last of
 * those reads to be invoked. A read thus takes time proportional to its length, however many elements it omits.
 */
class SetFullChecker {
  readonly #options: SetFullOptions;
  readonly #elements = new Map<ValueKey, Element>();
  readonly #pendingReads = new Map<Op['process'], Op>();
  /**
   * The most recent completed reads, in completion order. When a read completes, we drop the reads that started before
   * it. The remaining reads all overlap in time, so there's at most one per client.
   */
  readonly #latest: { readonly read: number; readonly invoke: Op }[] = [];
  #reads = 0;

  constructor(options: SetFullOptions) {
    this.#options = options;
  }

  observe(op: Op): void {
    if (op.process === 'nemesis') return;
    if (op.f === this.#options.add) {
      if (op.type === 'invoke') this.#invokeAdd(op);
      else if (op.type === 'ok') this.#completeAdd(op);
    } else if (op.f === 'read') {
      if (op.type === 'invoke') this.#pendingReads.set(op.process, op);
      else if (op.type === 'ok') this.#completeRead(op);
    }
  }

  result(): CheckResult {
    const results = [...this.#elements.values()]
      .map((element) => this.#resultOf(element))
      .toSorted((a, b) => compareValues(a.element.value, b.element.value));
    const stable = results.filter((result) => result.outcome === 'stable');
    const lost = results.filter((result) => result.outcome === 'lost');
    const neverRead = results.filter((result) => result.outcome === 'never-read');
    const stale = stable.filter(({ latencyMs }) => latencyMs > 0);
    const worstStale = stale
      .toSorted((a, b) => a.latencyMs - b.latencyMs)
      .toReversed()
      .slice(0, WORST_MAX);
    const stableLatencies = quantiles(stable.map(({ latencyMs }) => latencyMs));
    const lostLatencies = quantiles(lost.map(({ latencyMs }) => latencyMs));
    // Keep the keys in the order that Maelstrom prints them, because scripts rely on line positions.
    return {
      'worst-stale': worstStale.map(staleToJson),
      // Always 0, as in Jepsen, whose duplicate check never matches because it tests `multiplicity < 1`.
      'duplicated-count': 0,
      'valid?': validityOf(stable.length, lost.length),
      'lost-count': lost.length,
      lost: valuesOf(lost),
      'stable-count': stable.length,
      'stale-count': stale.length,
      stale: valuesOf(stale),
      'never-read-count': neverRead.length,
      ...(stableLatencies === undefined ? {} : { 'stable-latencies': stableLatencies }),
      'attempt-count': results.length,
      ...(lostLatencies === undefined ? {} : { 'lost-latencies': lostLatencies }),
      'never-read': valuesOf(neverRead),
      duplicated: {},
    };
  }

  #invokeAdd({ value }: Op): void {
    this.#elements.set(jsonKeyOf(value), {
      value,
      known: undefined,
      lastPresent: undefined,
      lastAbsent: undefined,
      readsProcessed: this.#reads,
    });
  }

  #completeAdd(op: Op): void {
    const element = this.#elements.get(jsonKeyOf(op.value));
    if (element !== undefined) element.known ??= op;
  }

  #completeRead(op: Op): void {
    const invoke = this.#pendingReads.get(op.process);
    if (invoke === undefined) return;
    for (const value of jsonListOf(op.value)) this.#markPresent(value, invoke, op);
    this.#reads += 1;
    if (invoke.final === true) {
      for (const element of this.#elements.values()) {
        const isKnown = element.known !== undefined && element.known.index < invoke.index;
        if (isKnown && element.readsProcessed < this.#reads) element.isMissingAtEnd = true;
      }
    }
    while ((this.#latest.at(-1)?.invoke.index ?? Infinity) < invoke.index) this.#latest.pop();
    this.#latest.push({ read: this.#reads, invoke });
  }

  #markPresent(value: BigJson, invoke: Op, completion: Op): void {
    const element = this.#elements.get(jsonKeyOf(value));
    if (element === undefined) return;
    element.lastAbsent = this.#lastAbsent(element);
    element.readsProcessed = this.#reads + 1;
    element.known ??= completion;
    element.lastPresent = laterOp(element.lastPresent, invoke);
  }

  /** Returns the invocation of the latest read that omitted the element, including reads after `readsProcessed`. */
  #lastAbsent({ readsProcessed, lastAbsent }: Element): Op | undefined {
    if (readsProcessed >= this.#reads) return lastAbsent;
    const lacking = this.#latest.find(({ read }) => read > readsProcessed);
    return laterOp(lastAbsent, lacking?.invoke);
  }

  #resultOf(element: Element): ElementResult {
    const { known, lastPresent } = element;
    const lastAbsent = this.#lastAbsent(element);
    const [present, absent] = [lastPresent?.index ?? -1, lastAbsent?.index ?? -1];
    const result = { element, lastAbsent };
    const isLost =
      element.isMissingAtEnd ?? (known !== undefined && present < absent && known.index < absent);
    if (isLost) return { ...result, outcome: 'lost', latencyMs: msBetween(known, lastPresent) };
    if (lastPresent !== undefined && absent < present) {
      return { ...result, outcome: 'stable', latencyMs: msBetween(known, lastAbsent) };
    }
    return { ...result, outcome: 'never-read', latencyMs: 0 };
  }
}

function validityOf(stable: number, lost: number): Validity {
  if (lost > 0) return false;
  return stable === 0 ? 'unknown' : true;
}

function staleToJson({ element: { value, known }, lastAbsent, latencyMs }: ElementResult): BigJson {
  return {
    element: value,
    outcome: 'stable',
    'stable-latency': latencyMs,
    'lost-latency': null,
    known: known === undefined ? null : opWithoutReadValue(known),
    'last-absent': lastAbsent === undefined ? null : opWithoutReadValue(lastAbsent),
  };
}

function laterOp(a: Op | undefined, b: Op | undefined): Op | undefined {
  return a === undefined || (b !== undefined && b.index > a.index) ? b : a;
}

/** Converts an operation to JSON, omitting a read's value because it can be as large as the whole set. */
function opWithoutReadValue(op: Op): BigJson {
  return opToJson(op.f === 'read' ? { ...op, value: null } : op);
}

/** Returns the time from `known` to 1 ns after `last`, rounded down to whole milliseconds and never negative. */
function msBetween(known: Op | undefined, last: Op | undefined): number {
  const until = last === undefined ? 0 : last.time + 1;
  return Math.max(0, Math.floor((until - (known?.time ?? 0)) / 1e6));
}

function valuesOf(results: readonly ElementResult[]): readonly BigJson[] {
  return results.map(({ element }) => element.value).toSorted(compareValues);
}

/** The quantiles that Jepsen reports, where 0 is the minimum and 1 is the maximum. */
const QUANTILE_POINTS = [0, 0.5, 0.95, 0.99, 1] as const;

/**
 * Computes quantiles without interpolation, like `jepsen.checker/frequency-distribution`. Quantile q is the value at
 * index min(n - 1, floor(n * q)) in the sorted list. Returns undefined for an empty list.
 */
export function quantiles(
  values: readonly number[],
): Readonly<Record<`${number}`, number>> | undefined {
  if (values.length === 0) return undefined;
  const sorted = values.toSorted((a, b) => a - b);
  return Object.fromEntries(
    QUANTILE_POINTS.map((q) => {
      const position = Math.min(sorted.length - 1, Math.floor(sorted.length * q));
      return [`${q}`, itemAt(sorted, position)];
    }),
  );
}
