/**
 * The two operations on sorted multisets that the published rules are built from. reduce^t drops the extremes, where
 * Byzantine values could do damage. select_k keeps every k-th value, so that k differing values change at most one
 * selected value. This file also has `largestProduct`, which finds the worst distribution of faults over rounds.
 *
 * Source: Dolev, Lynch, Pinter, Stark, Weihl 1986.
 */

/**
 * Implements reduce^t, which drops the t lowest and t highest values (t >= 0).
 * @param sorted Must be in ascending order. It isn't modified.
 * @returns the remaining values in ascending order, or an empty list if there were 2t values or fewer.
 */
export function reduce<V>(sorted: readonly V[], t: number): readonly V[] {
  return sorted.slice(t, sorted.length - t);
}

/**
 * Implements select_k, which keeps the values at indices 0, k, 2k, and so on.
 * @param sorted Must be in ascending order. It isn't modified.
 * @param k Must be at least 0. Both 0 and 1 keep every value, since k = 0 means there are no faults to guard against.
 */
export function selectEvery<V>(sorted: readonly V[], k: number): readonly V[] {
  return k <= 1 ? sorted : sorted.filter((_, index) => index % k === 0);
}

/** Returns c(m, k), the number of values that `selectEvery` keeps out of m. */
export function selectedCount(m: number, k: number): number {
  return k === 0 ? m : Math.floor((m - 1) / k) + 1;
}

/** Returns the largest product of `count` integers that add up to `sum`, by splitting `sum` as evenly as possible. */
export function largestProduct(sum: number, count: number): bigint {
  const [less, more] = [Math.floor(sum / count), sum % count];
  return BigInt(less + 1) ** BigInt(more) * BigInt(less) ** BigInt(count - more);
}
