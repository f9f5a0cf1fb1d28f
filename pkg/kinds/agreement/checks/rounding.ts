/** The floating-point rounding error that the checks allow for. */
import {
  ZERO,
  add,
  fraction,
  max,
  mul,
  type Rational,
  fromNumber,
} from '../../../core/rational.ts';
import type { RoundRow } from './rounds-table.ts';
import { ROUNDING_STEPS } from '../../../algorithms/agreement/own-rule.ts';
import type { RoundsHistory } from '../../../experiment/rounds/history.ts';

/**
 * Bounds how much rounding can widen the spread in one round. Let u = 2^-53. To first order, the mean of m <= n doubles
 * of magnitude at most M has an error of at most m u M: (m - 1) u M from the additions (each partial sum is at most
 * m M, and is later divided by m), plus u M from the division. Two nodes can thus differ by 2 n u M = n 2^-52 M. We
 * double that to cover higher-order terms, and add n times the smallest double to cover underflow.
 */
export function roundingOf({ values, exact }: RoundRow, { isSingle }: RoundsHistory): Rational {
  let size = ZERO;
  for (const { n, d } of exact.values()) size = max(size, { n: n < 0n ? -n : n, d });
  return roundingFor(values.size, size, isSingle);
}

/** @param size The magnitude of the largest value. */
export function roundingFor(n: number, size: Rational, isSingle = false): Rational {
  const nodes = fraction(BigInt(Math.max(1, n)));
  const step = fromNumber(ROUNDING_STEPS[isSingle ? 'single' : 'double']);
  return mul(nodes, add(mul(size, step), fraction(1n, 1n << 1074n)));
}
