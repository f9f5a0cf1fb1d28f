/** Which of the faulty nodes may send wrong values. */
import type { NodeId } from '../core/ids.ts';
import { ALGORITHMS } from './algorithms/registry.ts';
import type { AgreementPlan } from './plan.ts';

/**
 * The nodes whose values do not count, and of which nothing is required. There are none if faulty nodes only
 * omit messages: their values are as valid as any others, and must converge too.
 */
export function byzantineNodesOf({ model, liars }: AgreementPlan): readonly NodeId[] {
  return ALGORITHMS[model].tolerates === 'lies' ? liars : [];
}
