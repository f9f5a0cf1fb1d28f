/**
 * How many rounds a node needs under `stop: local`, estimated from the values of round 0 (Dolev, Lynch, Pinter,
 * Stark, Weihl 1986). The engine and the integrity check share this function.
 */
import { invariant } from '../core/errors.ts';
import type { Arithmetic } from './arithmetic.ts';
import { settingOfPlan, type AgreementPlan } from './plan.ts';
import { targetSpread, roundsToReach } from './rounds.ts';
import { spread } from './spread.ts';

/**
 * H: the number of rounds after round 0 that reduce the spread of the received values to epsilon. Liars could
 * raise H without limit, so it is capped at `maxRounds - 1`. The configuration requires that `maxRounds` is
 * enough for the inputs (`experiments/agreement/rules/numbers.ts`), so all nodes are within epsilon by then.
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
