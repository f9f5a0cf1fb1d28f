/**
 * Sums and means of doubles, computed exactly and rounded only once, to the nearest double. A plain sum of 1e16,
 * 1, -1e16 and 1 is 1, as the first 1 is lost; here it is 2. The result does not depend on the order of the
 * values, the mean of equal values is their value, and intermediate results cannot overflow.
 */
import { div, fraction, fromNumber, sum, toNumber } from './rational.ts';

/** 0 for an empty list; NaN when a value is not finite. O(length). */
export function exactSum(values: readonly number[]): number {
  if (!values.every(Number.isFinite)) return Number.NaN;
  return toNumber(sum(values.map(fromNumber)));
}

/** NaN for an empty list, and when a value is not finite. O(length). */
export function exactMean(values: readonly number[]): number {
  if (values.length === 0 || !values.every(Number.isFinite)) return Number.NaN;
  return toNumber(div(sum(values.map(fromNumber)), fraction(BigInt(values.length))));
}
