/** How much the checks allow for the rounding of doubles. */
import { ZERO, add, fraction, max, mul, type Rational } from '../../../core/rational.ts';
import type { RoundRow } from './rounds-table.ts';

/**
 * How far rounding can widen a spread in one round. With u = 2^-53, a mean of m <= n doubles of size
 * at most M is off by at most (m - 1) u M for the sums, each of at most m M and divided by m, and u M
 * for the division: m u M in all, to first order. Two nodes: 2 n u M = n 2^-52 M. Doubled for the
 * higher orders, with n of the smallest doubles for results that underflow.
 */
export function roundingOf({ values, exact }: RoundRow): Rational {
  let size = ZERO;
  for (const { n, d } of exact.values()) size = max(size, { n: n < 0n ? -n : n, d });
  return roundingFor(values.size, size);
}

/** @param size The magnitude of the largest value. */
export function roundingFor(n: number, size: Rational): Rational {
  const nodes = fraction(BigInt(Math.max(1, n)));
  return mul(nodes, add(mul(size, fraction(1n, 1n << 51n)), fraction(1n, 1n << 1074n)));
}
