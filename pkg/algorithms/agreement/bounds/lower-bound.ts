/**
 * A lower bound that applies to every algorithm: the fraction of the input spread that some adversary can preserve
 * after R rounds, no matter what the nodes compute. Results show it next to the measured spread and the upper bound.
 *
 * Sources: for Byzantine faults, section 7 of Fekete 1990, "Asymptotically optimal algorithms for approximate
 * agreement". For omissions, Abraham and Stern 2026, "A Lower Bound for Approximate Agreement with Send Omissions"
 * (decentralizedthoughts.github.io), which proves Fekete's section 8 with explicit constants.
 *
 * We don't use the rate 1 / (ceil(n/f) + 1)
 * from Függer, Nowak, Schwarz 2018, because it's asymptotic and gives no bound for a finite number of rounds.
 */
import { invariant } from '../../../core/errors.ts';
import type { Algorithm } from '../models/algorithm.ts';
import { ALGORITHMS } from '../models/registry.ts';
import { faultMixOf } from '../models/synchronous.ts';
import { largestProduct } from '../multiset.ts';
import type { Model, AgreementSetting } from '../plan.ts';
import { ONE, ZERO, compare, fraction, mul, type Rational } from '../../../core/rational.ts';

/**
 * Models that the lower bounds don't cover. The witness, gradecast, binary, and Delphi models use several communication
 * steps per round. In sync-fca, values can leave the range of the inputs. In sync-crash, a crashing node sends its
 * messages in order, whereas the proof lets the adversary omit any subset of them.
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
 * Returns a lower bound on spread(after `rounds` rounds) / spread(inputs), or 0 if none is known for the setting.
 * Synchronous bounds also apply to asynchronous models, because an asynchronous run can deliver every message on time
 * and treat omitted messages as slow.
 * - Byzantine faults: max t_1 ... t_R / (n + t)^R over t_1 + ... + t_R <= t (section 7).
 * - Omissions and asynchronous crashes: 1 / (3 m (2 m + 3)^(R - 1)), where m = ceil(n / floor(f/R)) and
 *   n > f + 1 (claim 5).
 *
 * Both bounds are 0 for more than f rounds. Takes O(R) multiplications.
 *
 * @param rounds Must be at least 0. The ratio for 0 rounds is 1.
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
 * Returns a lower bound on the number of rounds that any algorithm needs in the worst case for this setting.
 *
 * @returns 0 if the inputs are already close enough, or 1 if no better bound is known.
 * @throws {InvariantError} if epsilon isn't positive.
 */
export function lowerBoundRounds(
  setting: AgreementSetting,
  spread: Rational,
  epsilon: Rational,
): number {
  invariant(epsilon.n > 0n, 'epsilon must be positive');
  let rounds = 0;
  while (compare(mul(spread, lowerBoundRatio(setting, rounds)), epsilon) > 0) rounds += 1;
  return rounds;
}
