/** Closed ranges of exact numbers: the hulls that values must not leave. */
import { lowestAndHighest } from '../../../algorithms/agreement/spread.ts';
import { ZERO, add, compare, sub, type Rational } from '../../../core/rational.ts';

export interface ExactRange {
  readonly low: Rational;
  readonly high: Rational;
}

/** The smallest range that holds all values; undefined for none. */
export function exactRangeOf(values: readonly Rational[]): ExactRange | undefined {
  return lowestAndHighest(values, compare);
}

/** The range, extended by `margin` on both sides. */
export function widenRange({ low, high }: ExactRange, margin = ZERO): ExactRange {
  return { low: sub(low, margin), high: add(high, margin) };
}

export function rangeContains({ low, high }: ExactRange, value: Rational): boolean {
  return compare(low, value) <= 0 && compare(value, high) <= 0;
}
