/**
 * How fast the algorithms provably converge: the worst-case contraction of one round and of a whole run, and the
 * number of rounds that is enough to reach epsilon. `lower-bound.ts` computes how many rounds are necessary.
 *
 * Rounds are counted by repeated exact multiplication, not by logarithms. For a ratio of 125 and a factor of
 * 1/5, logarithms give 4 instead of 3. For 6^20 + 1 and 1/6 they give 20 instead of 21, so the run would end too
 * early.
 */
import { supportsRule } from './algorithms/algorithm.ts';
import { ALGORITHMS } from './algorithms/registry.ts';
import type { AgreementSetting } from './plan.ts';
import { ONE, ZERO, compare } from './rational.ts';
import type { Rational } from './rational.ts';
import { checkResilience } from './resilience.ts';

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
