/**
 * Chooses how many digits to print for numbers that readers compare. With a small fixed precision, values that share a
 * long prefix, such as clock readings or map coordinates, would all look the same.
 */

/** A double has at most this many significant decimal digits. */
const DIGITS_MAX = 17;

/** Returns how many significant digits of `value` are needed to resolve a tenth of `distance`. */
export function digitsFor(value: number, distance: number, least: number): number {
  if (value === 0 || !Number.isFinite(value) || !isDistance(distance)) return least;
  const wanted = magnitude(value) - magnitude(distance) + 2;
  return Math.min(DIGITS_MAX, Math.max(least, wanted));
}

/** Returns how many decimal places are needed to resolve a tenth of `distance`. */
export function decimalsFor(distance: number): number {
  return isDistance(distance) ? Math.min(DIGITS_MAX, Math.max(0, 1 - magnitude(distance))) : 0;
}

/** Returns the smallest positive, finite distance, or 0 if there is none. */
export function smallestDistance(...distances: readonly number[]): number {
  const known = distances.filter(isDistance);
  return known.length === 0 ? 0 : Math.min(...known);
}

function isDistance(distance: number): boolean {
  return distance > 0 && distance < Infinity;
}

/** Returns the decimal exponent. The 1e-12 guards against `log10` rounding down for exact powers of ten. */
function magnitude(value: number): number {
  return Math.floor(Math.log10(Math.abs(value)) + 1e-12);
}
