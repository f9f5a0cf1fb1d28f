/**
 * How many digits to print of numbers that readers compare. With a fixed few, clock readings or map coordinates
 * would all look equal, because their common prefix uses up the digits.
 */

/** The most significant decimal digits of a double. */
const DIGITS_MAX = 17;

/** The number of significant digits at which the last digit of `value` is at most a tenth of `distance`. */
export function digitsFor(value: number, distance: number, least: number): number {
  if (value === 0 || !Number.isFinite(value) || !isDistance(distance)) return least;
  const wanted = magnitude(value) - magnitude(distance) + 2;
  return Math.min(DIGITS_MAX, Math.max(least, wanted));
}

/** The number of decimal places at which the last digit is at most a tenth of `distance`. */
export function decimalsFor(distance: number): number {
  return isDistance(distance) ? Math.min(DIGITS_MAX, Math.max(0, 1 - magnitude(distance))) : 0;
}

/** The smallest of the distances that are positive and finite; 0 if there is none. */
export function smallestDistance(...distances: readonly number[]): number {
  const known = distances.filter(isDistance);
  return known.length === 0 ? 0 : Math.min(...known);
}

function isDistance(distance: number): boolean {
  return distance > 0 && distance < Infinity;
}

/** The power of ten of the first digit. The 1e-12 is for exact powers, whose logarithm may come out too low. */
function magnitude(value: number): number {
  return Math.floor(Math.log10(Math.abs(value)) + 1e-12);
}
