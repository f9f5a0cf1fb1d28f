/**
 * Proven convergence rates: the worst-case contraction per round and per run, and the number of rounds that's
 * sufficient to reach epsilon. For the number of rounds that's necessary, see `lower-bound.ts`.
 *
 * We count rounds by repeated exact multiplication because logarithms are inexact. For a ratio of 125 and a factor of
 * 1/5, logarithms give 4 rounds instead of 3. For a ratio of 6^20 + 1 and a factor of 1/6, they give 20 rounds instead
 * of 21, which would end the run too early.
 */

import { supportsRule } from '../models/algorithm.ts';
import { ALGORITHMS } from '../models/registry.ts';
import { type AgreementSetting, settingOfPlan, type AgreementPlan } from '../plan.ts';
import {
  ONE,
  ZERO,
  compare,
  type Rational,
  fraction,
  mul,
  rationalPower,
} from '../../../core/rational.ts';
import { checkResilience } from './resilience.ts';
import { invariant } from '../../../core/errors.ts';
import type { Arithmetic, ArithmeticName } from '../arithmetic.ts';
import { spread } from '../spread.ts';

/**
 * Returns the per-round contraction factor: the maximum of spread(after) / spread(before) over all inputs and all
 * adversary behavior that the model allows. Every factor is tight, and the tests use exhaustive search to find an
 * adversary that attains it.
 *
 * For sync-crash, the factor describes the worst single round of a run with f crashes. The run as a whole converges
 * faster (see `worstCaseSpread`). For a custom rule, we return the factor that the rule claims.
 *
 * @returns 0 if there are no faults and all nodes therefore see the same values. Returns undefined if the spread might
 * not shrink (a factor of 1), the algorithm doesn't support the rule, or the setting is outside the fault model.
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
 * Computes a node's estimate H under `stop: local` (Dolev, Lynch, Pinter, Stark, Weihl 1986). The integrity check uses
 * this function too. H is the number of rounds after round 0 needed to reduce the spread of the received values to
 * epsilon. Byzantine nodes could inflate H without limit, so H is capped at `maxRounds - 1`. The cap is safe because
 * validation ensures that `maxRounds` is enough for the inputs (see `kinds/agreement/rules/numbers.ts`).
 */
export function estimateRounds<V>(
  { toExact, parse }: Pick<Arithmetic<V>, 'toExact' | 'parse'>,
  plan: AgreementPlan,
  heard: readonly V[],
): number {
  const epsilon = parse(plan.epsilon);
  invariant(epsilon !== undefined, "epsilon must be a valid number in the run's arithmetic");
  const goal = targetSpread(plan.arithmetic, toExact(epsilon));
  const limit = plan.maxRounds - 1;
  return roundsToReach(settingOfPlan(plan), spread(heard.map(toExact)), goal, limit) ?? limit;
}

/**
 * Returns the largest possible ratio of the spread after `rounds` rounds to the initial spread.
 *
 * If each fault can affect only one round, `Algorithm.runRatios` gives the ratio for built-in rules. Otherwise, the
 * ratio is provenFactor^rounds, and this bound is tight. Takes O(f^2 min(rounds, f)) time for sync-crash.
 *
 * @param rounds Must be at least 0. The ratio for 0 rounds is 1.
 * @returns undefined if there's no proven factor or the setting is outside the fault model.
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
  return rationalPower(factor, rounds);
}

/**
 * Returns the smallest number of rounds R that guarantees the nodes are within `epsilon` of each other.
 *
 * @param inputSpread Must be at least 0.
 * @param epsilon Must be at least 0. Only a rule that achieves exact agreement can reach 0.
 * @param maxRounds The largest R to consider. This also bounds the running time.
 * @returns 0 if the inputs are already close enough. Returns undefined if R exceeds `maxRounds`, there's no proven
 * factor below 1, or the setting is outside the fault model.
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
 * Returns the target spread used to compute a run's number of rounds. With doubles, a spread that's exactly epsilon in
 * theory can come out slightly larger (for example, 0.12 - 0.11 with epsilon 0.01). We therefore aim one part in a
 * million below epsilon, which costs an extra round when the bound lands exactly on epsilon.
 *
 * This margin is sufficient as long as epsilon > n^2 M 2^-31, where M bounds the magnitude of the values. Rounding
 * widens the spread by at most n M 2^-51 per round (see `kinds/agreement/checks/contraction.ts`). Every relevant
 * factor is at most 1 - 1/n, so the total over all rounds is at most n times that amount.
 */
export function targetSpread(arithmetic: ArithmeticName, epsilon: Rational): Rational {
  return arithmetic === 'float' ? mul(epsilon, fraction(999_999n, 1_000_000n)) : epsilon;
}

/** Returns the algorithm's `runRatios`, or undefined if it has none or the run uses a custom rule. */
function runRatiosOf(setting: AgreementSetting): Iterable<Rational> | undefined {
  return setting.rule === 'own' ? undefined : ALGORITHMS[setting.model].runRatios?.(setting);
}

/** Returns the smallest R <= maxRounds with inputSpread * factor^R <= epsilon, or undefined if there is none. */
function countRounds(
  inputSpread: Rational,
  epsilon: Rational,
  factor: Rational,
  maxRounds: number,
): number | undefined {
  // Cross-multiply to test spread * factor^R <= epsilon, because reducing fractions would cost more than it saves.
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
