/** The graph of an experiment, from its field `agreement.topology`. */
import type { AgreementPlan } from '../../algorithms/agreement/plan.ts';
import { buildTopology, topologyProblem } from '../../algorithms/topology/build.ts';
import { DECIDABLE_NODES_MAX, iabcCut, type Cut } from '../../algorithms/topology/conditions.ts';
import type { Graph } from '../../algorithms/topology/graph.ts';
import { cutAtAnySize } from '../../algorithms/topology/conditions-any-size.ts';
import { propagationRounds } from '../../algorithms/topology/propagation.ts';
import type { TopologySpec } from '../../algorithms/topology/spec.ts';
import { nodeCount, nodeIds } from '../../experiment/schema/nodes.ts';
import { topologySpec } from '../../experiment/schema/topology.ts';
import type { AgreementExperiment } from './schema.ts';
import type { Experiment } from '../../experiment/experiment.ts';

/** The topology that an experiment asks for; the nodes are numbered in the order of the file. */
export function topologyOf({ agreement, nodes }: WithTopology): TopologySpec {
  return topologySpec(agreement.topology, { nodes });
}

/** Undefined if the topology cannot be built on this number of nodes. */
export function agreementGraphOf(experiment: WithTopology): Graph | undefined {
  const spec = topologyOf(experiment);
  const n = nodeCount(experiment);
  return topologyProblem(spec, n) === undefined ? buildTopology(spec, n) : undefined;
}

/** Two groups that f Byzantine nodes can keep apart; for some larger graphs this takes too long to decide. */
export function findCut(graph: Graph, f: number): Cut | 'none' | 'undecided' {
  const known = cutAtAnySize(graph, f);
  if (known === 'none') return known;
  if (graph.length > DECIDABLE_NODES_MAX) return known ?? 'undecided';
  return iabcCut(graph, f, f + 1) ?? 'none';
}

/** The fields of a plan that describe its graph. */
export function graphFieldsOf(
  experiment: Pick<AgreementExperiment, 'agreement' | 'nodes'>,
): Pick<AgreementPlan, 'speaksTo' | 'propagation'> {
  const { f } = experiment.agreement;
  const graph = agreementGraphOf(experiment);
  if (graph === undefined) return {};
  const ids = nodeIds(experiment);
  const lists = ids.map((id, i) => [id, (graph[i] ?? []).flatMap((j) => ids[j] ?? [])]);
  return {
    speaksTo: Object.fromEntries(lists),
    ...(findCut(graph, f) === 'none' ? { propagation: propagationRounds(graph, f) } : {}),
  };
}

/** All that the graph itself depends on. */
export interface WithTopology {
  readonly agreement: Pick<AgreementExperiment['agreement'], 'topology'>;
  readonly nodes: Experiment['nodes'];
}
