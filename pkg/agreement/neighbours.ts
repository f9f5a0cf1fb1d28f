/** Which nodes exchange values: all of them, or the neighbours in the plan's graph. */
import type { NodeId } from '../core/ids.ts';
import type { AgreementPlan } from './plan.ts';

type PlanTopology = Pick<AgreementPlan, 'ids' | 'speaksTo'>;

/** The nodes to which `self` sends its values. */
export function receiversOf(self: NodeId, { ids, speaksTo }: PlanTopology): readonly NodeId[] {
  return speaksTo === undefined ? ids.filter((id) => id !== self) : (speaksTo[self] ?? []);
}

/** The nodes whose values `self` receives, in the order of `ids`. O(n + edges). */
export function sendersOf(self: NodeId, { ids, speaksTo }: PlanTopology): readonly NodeId[] {
  return ids.filter((id) =>
    speaksTo === undefined ? id !== self : speaksTo[id]?.includes(self) === true,
  );
}
