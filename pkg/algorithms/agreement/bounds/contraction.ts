/**
 * How fast the algorithms provably converge: the worst-case contraction of one round and of a whole run, and the
 * number of rounds that is enough to reach epsilon. `lower-bound.ts` computes how many rounds are necessary.
 *
 * Rounds are counted by repeated exact multiplication, not by logarithms. For a ratio of 125 and a factor of
 * 1/5, logarithms give 4 instead of 3. For 6^20 + 1 and 1/6 they give 20 instead of 21, so the run would end too
 * early.
 */

import { supportsRule } from '../models/algorithm.ts';
import { ALGORITHMS } from '../models/registry.ts';
import { type AgreementSetting, settingOfPlan, type AgreementPlan } from '../plan.ts';
import { ONE, ZERO, compare, type Rational, fraction, mul } from '../../../core/rational.ts';
import { checkResilience } from './resilience.ts';
import { invariant } from '../../../core/errors.ts';
import type { Arithmetic, ArithmeticName } from '../arithmetic.ts';
import { spread } from '../spread.ts';

/**
 * The contraction factor of one round: the largest possible spread(after) / spread(before), over all inputs and
 * all actions that the model allows the adversary. Every factor is tight: the tests find an adversary that
 * attains it by exhaustive search.
 *
 * @returns 0 without faults if all nodes then see the same values. undefined when the spread need not shrink in
 *   a round (a factor of 1), the algorithm does not support the rule, or the setting is outside its model. For
 *   sync-crash it is the worst round of a run with f crashes; the whole run does better: see `worstCaseSpread`.
 *   For a user-defined rule it is the factor that the rule claims.
 */
export function provenFactor(setting: AgreementSetting): Rational | undefined {
  if (!checkResilience(setting, 'rounds').holds) return undefined;
  const algorithm = ALGORITHMS[setting.model];
  if (!supportsRule(algorithm, setting.rule)) return undefined;
  if (setting.rule === 'own') return setting.claimed;
  if (setting.f === 0 && algorithm.differsWithoutFaults === undefined) return ZERO;
  const factor = algorithm.factor(setting);
  return compare(factor, ONE) < 0 ? factor : undefined;
}

/**
 * A node's estimate under `stop: local` (Dolev, Lynch, Pinter, Stark, Weihl 1986), which the integrity check repeats.
 * H: the number of rounds after round 0 that reduce the spread of the received values to epsilon. Liars could
 * raise H without limit, so it is capped at `maxRounds - 1`. The configuration requires that `maxRounds` is
 * enough for the inputs (`kinds/agreement/rules/numbers.ts`), so all nodes are within epsilon by then.
 */
export function estimateRounds<V>(
  { toExact, parse }: Pick<Arithmetic<V>, 'toExact' | 'parse'>,
  plan: AgreementPlan,
  heard: readonly V[],
): number {
  const epsilon = parse(plan.epsilon);
  invariant(epsilon !== undefined, 'epsilon is a number of this arithmetic');
  const goal = targetSpread(plan.arithmetic, toExact(epsilon));
  const limit = plan.maxRounds - 1;
  return roundsToReach(settingOfPlan(plan), spread(heard.map(toExact)), goal, limit) ?? limit;
}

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
 * @param inputSpread Spread of the inputs, at least 0.
 * @param epsilon At least 0; 0 can only be reached by an exact rule.
 * @param maxRounds The largest R of interest, which also bounds the running time.
 * @returns 0 when the inputs are already close enough; undefined when R is above `maxRounds`, no factor below 1
 *   is proven, or the setting is outside its model.
 */
export function roundsToReach(
  setting: AgreementSetting,
  inputSpread: Rational,
  epsilon: Rational,
  maxRounds: number,
): number | undefined {
  if (compare(inputSpread, epsilon) <= 0) return 0;
  if (!checkResilience(setting, 'rounds').holds) return undefined;
  const ratios = runRatiosOf(setting);
  if (ratios !== undefined) {
    let rounds = 0;
    for (const ratio of ratios) {
      rounds += 1;
      if (rounds > maxRounds) return undefined;
      if (compare(mul(inputSpread, ratio), epsilon) <= 0) return rounds;
    }
    return undefined;
  }
  const factor = provenFactor(setting);
  return factor === undefined ? undefined : countRounds(inputSpread, epsilon, factor, maxRounds);
}

/**
 * The spread for which a run computes its number of rounds. With doubles, a spread that is epsilon in theory may
 * be slightly larger (0.12 - 0.11 with epsilon 0.01). So the target is a millionth below epsilon, which costs
 * one more round if theory ends exactly at epsilon.
 *
 * This margin is enough while epsilon > n^2 M 2^-31 for values of size at most M. Rounding widens the spread by
 * at most n M 2^-51 per round (`kinds/agreement/checks/contraction.ts`). As every relevant factor is at
 * most 1 - 1/n, all rounds together widen it by at most n times as much.
 */
export function targetSpread(arithmetic: ArithmeticName, epsilon: Rational): Rational {
  return arithmetic === 'float' ? mul(epsilon, fraction(999_999n, 1_000_000n)) : epsilon;
}

/** See `Algorithm.runRatios`. No such ratios are known for a user-defined rule. */
function runRatiosOf(setting: AgreementSetting): Iterable<Rational> | undefined {
  return setting.rule === 'own' ? undefined : ALGORITHMS[setting.model].runRatios?.(setting);
}

/** The smallest R <= maxRounds with inputSpread * factor^R <= epsilon. */
function countRounds(
  inputSpread: Rational,
  epsilon: Rational,
  factor: Rational,
  maxRounds: number,
): number | undefined {
  // Compares spread * factor^R <= epsilon without fractions, as reducing them would cost more than it saves.
  let reached = inputSpread.n * epsilon.d;
  let wanted = epsilon.n * inputSpread.d;
  let rounds = 0;
  while (reached > wanted) {
    if (rounds >= maxRounds) return undefined;
    rounds += 1;
    reached *= factor.n;
    wanted *= factor.d;
  }
  return rounds;
}
