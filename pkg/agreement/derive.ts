/**
 * The step from one round to the next. The engines and the integrity check share it: the fact `round` records
 * its input as `heard`.
 */
import { invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Arithmetic } from './arithmetic.ts';
import { meanOfAcceptable, fcaSpreadBound } from './fca.ts';
import type { ReceivedValue } from './inbox.ts';
import type { OwnRule } from './own-rule.ts';
import { settingOfPlan, type AgreementPlan } from './plan.ts';
import { nextValue } from './rules.ts';

/** What a node has received by the end of a round. */
interface RoundInput<V> {
  readonly self: NodeId;
  /** The round that ends. */
  readonly round: number;
  /** In any order; at least one value. */
  readonly heard: readonly ReceivedValue<V>[];
}

/**
 * The node's next value, by the algorithm and the rule of the plan.
 * @param ownRule The function behind `rule: own`.
 * @throws {InvariantError} when `heard` is empty.
 */
export function deriveNextValue<V>(
  arithmetic: Arithmetic<V>,
  plan: AgreementPlan,
  { self, round, heard }: RoundInput<V>,
  ownRule?: OwnRule,
): V {
  // The neighbour rules treat the node's own value separately. The order of the others makes no difference.
  const ownFirst = heard.toSorted(([a], [b]) => Number(b === self) - Number(a === self));
  const values = ownFirst.map(([, value]) => value);
  const [own] = values;
  invariant(own !== undefined, 'a round ended without values');
  const setting = settingOfPlan(plan);
  if (plan.model === 'sync-fca') {
    const near = setting.n - setting.f;
    return meanOfAcceptable(arithmetic, own, values, { near, bound: fcaSpreadBound(plan, round) });
  }
  const estimating = plan.stop === 'local' && round === 0;
  return nextValue(arithmetic, setting, values, estimating, ownRule);
}
