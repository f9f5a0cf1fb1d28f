/** Periods of a run, and the arithmetic on them. Times are in ms since its start. */

/** Both ends belong to it. `to` is Infinity if it lasted until the end of the run. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export const WHOLE_RUN: Span = { from: 0, to: Infinity };

/** The span that overlaps only what lasted until the end of the run. */
export const END_OF_RUN: Span = { from: Number.MAX_VALUE, to: Infinity };

export function overlaps(a: Span, b: Span): boolean {
  return a.from <= b.to && a.to >= b.from;
}

/** Joins the spans that overlap or touch, and sorts them. `join` makes one item of two. */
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

/** How much of `window` the spans cover, in ms. */
export function coveredMs(spans: readonly Span[], window: Span): number {
  return mergeSpans(spans).reduce(
    (sum, { from, to }) => sum + Math.max(0, Math.min(to, window.to) - Math.max(from, window.from)),
    0,
  );
}

/**
 * The deadline of something that faults may delay. A fault postpones it only if it begins before the deadline has
 * passed: what was late already stays late.
 * @param due The deadline without faults.
 * @param faults Each from its beginning until the deadline that it allows.
 */
export function postponedDeadline(due: number, faults: readonly Span[]): number {
  return faults
    .toSorted((a, b) => a.from - b.from)
    .reduce((latest, { from, to }) => (from <= latest ? Math.max(latest, to) : latest), due);
}
