/**
 * The lower bound for all algorithms: the spread that some adversary leaves after R rounds, as a share of the
 * spread of the inputs, whatever the nodes compute. It is printed next to the measured and the proven values.
 *
 * Source: Abraham and Stern 2026, "A Lower Bound for Approximate Agreement with Send Omissions"
 * (decentralizedthoughts.github.io). It proves, with all constants, what Fekete 1990, "Asymptotically optimal
 * algorithms for approximate agreement", shows in sections 7 and 8. The rate 1 / (ceil(n/f) + 1) of Függer,
 * Nowak, Schwarz 2018 is asymptotic: it bounds no finite number of rounds, and is not used here.
 */
import { invariant } from '../../../core/errors.ts';
import type { Algorithm } from '../models/algorithm.ts';
import { ALGORITHMS } from '../models/registry.ts';
import { faultMixOf } from '../models/synchronous.ts';
import { largestProduct } from '../multiset.ts';
import type { Model, AgreementSetting } from '../plan.ts';
import { ONE, ZERO, compare, fraction, mul, type Rational } from '../../../core/rational.ts';

/**
 * Models that the theorems do not cover. In the first four, a round has several communication steps. In
 * sync-fca, values may leave the range of the inputs. In sync-crash, a crash keeps the order of sending, while
 * the theorem allows any messages to be omitted.
 */
const NOT_COVERED: readonly Model[] = [
  'async-witness',
  'sync-gradecast',
  'async-binary',
  'async-delphi',
  'sync-fca',
  'sync-crash',
];

/**
 * The lower bound on spread(after `rounds` rounds) / spread(inputs) under the faults of a setting; 0 where none
 * is known. Bounds for synchronous rounds also hold for asynchronous ones: their runs include those in which all
 * messages are in time, and omitted messages count as slow.
 * - Liars: max t_1 ... t_R / (n + t)^R over t_1 + ... + t_R <= t (section 7).
 * - Omissions, and crashes without a clock: 1 / (3 m (2 m + 3)^(R - 1)), where m = ceil(n / floor(f/R)) and
 *   n > f + 1 (claim 5).
 *
 * Both are 0 beyond f rounds.
 *
 * @param rounds At least 0; 0 rounds give 1. O(R) multiplications.
 */
export function lowerBoundRatio(setting: AgreementSetting, rounds: number): Rational {
  const { model, n } = setting;
  if (rounds === 0) return ONE;
  const { tolerates, mixesFaults }: Algorithm = ALGORITHMS[model];
  const f = mixesFaults === true ? faultMixOf(setting).asymmetric : setting.f;
  if (NOT_COVERED.includes(model) || rounds > f || n <= f + 1) return ZERO;
  if (tolerates === 'lies')
    return fraction(largestProduct(f, rounds), BigInt(n + f) ** BigInt(rounds));
  const groups = BigInt(Math.ceil(n / Math.floor(f / rounds)));
  return fraction(1n, 3n * groups * (2n * groups + 3n) ** BigInt(rounds - 1));
}

/**
 * The number of rounds that every algorithm needs in the worst case, under the faults of this setting.
 *
 * @returns 0 when the inputs are already close enough; 1 when no better bound is known.
 * @throws {InvariantError} when epsilon is not above 0.
 */
export function lowerBoundRounds(
  setting: AgreementSetting,
  spread: Rational,
  epsilon: Rational,
): number {
  invariant(epsilon.n > 0n, 'epsilon must be above 0');
  let rounds = 0;
  while (compare(mul(spread, lowerBoundRatio(setting, rounds)), epsilon) > 0) rounds += 1;
  return rounds;
}
