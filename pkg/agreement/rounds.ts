/** The contraction of a whole run, and the number of rounds that follows from it. */
import { ALGORITHMS } from './algorithms/registry.ts';
import type { ArithmeticName } from './arithmetic.ts';
import { provenFactor } from './contraction.ts';
import type { AgreementSetting } from './plan.ts';
import { ONE, ZERO, compare, fraction, mul } from './rational.ts';
import type { Rational } from './rational.ts';
import { checkResilience } from './resilience.ts';

/**
 * The largest possible spread(after `rounds` rounds) / spread(before the first).
 *
 * If each fault can do harm only once, the ratio of a built-in rule is given by `Algorithm.runRatios`. Otherwise
 * it is provenFactor^rounds, which a fixed adversary attains.
 *
 * @param rounds At least 0; 0 rounds give 1.
 * @returns undefined when no factor is proven or the setting is outside its model. O(f^2 min(rounds, f)) for
 *   sync-crash.
 */
export function worstCaseSpread(setting: AgreementSetting, rounds: number): Rational | undefined {
  if (!checkResilience(setting, 'rounds').holds) return undefined;
  if (rounds === 0) return ONE;
  const ratios = runRatiosOf(setting);
  if (ratios !== undefined) {
    let round = 0;
    for (const ratio of ratios) {
      round += 1;
      if (round === rounds) return ratio;
    }
    return ZERO;
  }
  const factor = provenFactor(setting);
  if (factor === undefined) return undefined;
  return fraction(factor.n ** BigInt(rounds), factor.d ** BigInt(rounds));
}

/**
 * The smallest number R of rounds after which the nodes are within `epsilon`.
 *
 * @param spread Spread of the inputs, at least 0.
 * @param epsilon At least 0; 0 can only be reached by an exact rule.
 * @param maxRounds The largest R of interest, which also bounds the running time.
 * @returns 0 when the inputs are already close enough; undefined when R is above `maxRounds`, no factor below 1
 *   is proven, or the setting is outside its model.
 */
export function roundsToReach(
  setting: AgreementSetting,
  spread: Rational,
  epsilon: Rational,
  maxRounds: number,
): number | undefined {
  if (compare(spread, epsilon) <= 0) return 0;
  if (!checkResilience(setting, 'rounds').holds) return undefined;
  const ratios = runRatiosOf(setting);
  if (ratios !== undefined) {
    let rounds = 0;
    for (const ratio of ratios) {
      rounds += 1;
      if (rounds > maxRounds) return undefined;
      if (compare(mul(spread, ratio), epsilon) <= 0) return rounds;
    }
    return undefined;
  }
  const factor = provenFactor(setting);
  return factor === undefined ? undefined : countRounds(spread, epsilon, factor, maxRounds);
}

/**
 * The spread for which a run computes its number of rounds. With doubles, a spread that is epsilon in theory may
 * be slightly larger (0.12 - 0.11 with epsilon 0.01). So the target is a millionth below epsilon, which costs
 * one more round if theory ends exactly at epsilon.
 *
 * This margin is enough while epsilon > n^2 M 2^-31 for values of size at most M. Rounding widens the spread by
 * at most n M 2^-51 per round (`experiments/agreement/checks/contraction.ts`). As every relevant factor is at
 * most 1 - 1/n, all rounds together widen it by at most n times as much.
 */
export function targetSpread(arithmetic: ArithmeticName, epsilon: Rational): Rational {
  return arithmetic === 'float' ? mul(epsilon, fraction(999_999n, 1_000_000n)) : epsilon;
}

/** See `Algorithm.runRatios`. No such ratios are known for a user-defined rule. */
function runRatiosOf(setting: AgreementSetting): Iterable<Rational> | undefined {
  return setting.rule === 'own' ? undefined : ALGORITHMS[setting.model].runRatios?.(setting);
}

/** The smallest R <= maxRounds with spread * factor^R <= epsilon. */
function countRounds(
  spread: Rational,
  epsilon: Rational,
  factor: Rational,
  maxRounds: number,
): number | undefined {
  // Compares spread * factor^R <= epsilon without fractions, as reducing them would cost more than it saves.
  let reached = spread.n * epsilon.d;
  let wanted = epsilon.n * spread.d;
  let rounds = 0;
  while (reached > wanted) {
    if (rounds >= maxRounds) return undefined;
    rounds += 1;
    reached *= factor.n;
    wanted *= factor.d;
  }
  return rounds;
}
