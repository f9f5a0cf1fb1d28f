/** Time intervals within a run, and operations on them. Times are in ms since the start of the run. */

/** A closed interval. `to` is Infinity if the interval lasted until the end of the run. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export const WHOLE_RUN: Span = { from: 0, to: Infinity };

/** A span that overlaps another span only if that span lasted until the end of the run. */
export const END_OF_RUN: Span = { from: Number.MAX_VALUE, to: Infinity };

export function overlaps(a: Span, b: Span): boolean {
  return a.from <= b.to && a.to >= b.from;
}

/** Sorts spans and merges any that overlap or touch. `join` combines the other fields of two merged spans. */
export function mergeSpans<S extends Span>(
  spans: readonly S[],
  join: (first: S, second: S) => S = (first) => first,
): S[] {
  const merged: S[] = [];
  for (const span of spans.toSorted((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last === undefined || span.from > last.to) merged.push(span);
    else merged[merged.length - 1] = { ...join(last, span), to: Math.max(last.to, span.to) };
  }
  return merged;
}

/** Returns how much of `window` the spans cover, in ms. */
export function coveredMs(spans: readonly Span[], window: Span): number {
  return mergeSpans(spans).reduce(
    (sum, { from, to }) => sum + Math.max(0, Math.min(to, window.to) - Math.max(from, window.from)),
    0,
  );
}

/**
 * Extends a deadline to allow for faults. A fault extends it only if the fault starts before the deadline passes, so
 * anything that was already late stays late.
 * @param due The deadline without faults.
 * @param faults One span per fault, from the start of the fault to the extended deadline for that fault.
 */
export function postponedDeadline(due: number, faults: readonly Span[]): number {
  return faults
    .toSorted((a, b) => a.from - b.from)
    .reduce((latest, { from, to }) => (from <= latest ? Math.max(latest, to) : latest), due);
}
