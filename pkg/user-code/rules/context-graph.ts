/** Lets a custom rule or attacker read the graph. */
import { type Neighbors, neighborsIn, type RoundPlan } from '../../algorithms/agreement/plan.ts';

/** Adds `graph` to a context. It's built on first use, because few rules need it, and a complete one is large. */
export function withGraph<C extends { readonly round: number }>(
  context: C,
  plan: RoundPlan,
): C & { readonly graph: Neighbors } {
  return {
    ...context,
    get graph() {
      return neighborsIn(plan, context.round);
    },
  };
}
