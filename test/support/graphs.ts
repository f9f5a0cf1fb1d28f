/** Converts topologies to the corresponding fields of an agreement plan. */
import type { AgreementPlan } from '../../pkg/algorithms/agreement/plan.ts';
import { buildTopology } from '../../pkg/algorithms/topology/build.ts';
import { propagationRounds } from '../../pkg/algorithms/topology/propagation.ts';
import type { TopologySpec } from '../../pkg/algorithms/topology/spec.ts';
import { idsOf } from './agreement/plans.ts';

/**
 * Returns the outgoing neighbors of each of n nodes. If you pass f, it also returns the number of rounds that values
 * need to propagate across the graph. In that case, the graph must tolerate f Byzantine nodes.
 */
export function topologyPlanFields(
  spec: TopologySpec,
  n: number,
  f?: number,
): Pick<AgreementPlan, 'speaksTo' | 'propagation'> {
  const graph = buildTopology(spec, n);
  const ids = idsOf(n);
  const lists = ids.map((id, i) => [id, graph[i]?.map((j) => ids[j]!)]);
  return {
    speaksTo: Object.fromEntries(lists),
    ...(f === undefined ? {} : { propagation: propagationRounds(graph, f) }),
  };
}
