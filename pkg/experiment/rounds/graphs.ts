/** The graph of a run in rounds, which can be random and can change from round to round. */
import type { ConfigRule } from '../schema/rules/rule.ts';
import { type RoundsKind, type RoundsExperiment, roundsSectionOf } from './settings.ts';
import { topologiesIn, isSequence, type ChangingTopology } from '../schema/sections/topology.ts';
import { checkTopology, withGraphSeed, topologySpec } from '../schema/topology.ts';
import type { Random } from '../../core/random.ts';
import type { Experiment } from '../experiment.ts';
import type { Graph } from '../../algorithms/topology/graph.ts';
import type { RoundPlan } from '../../algorithms/agreement/plan.ts';
import { nodeIds, nodeCount } from '../schema/nodes.ts';
import { type TopologySpec, type Edge } from '../../algorithms/topology/spec.ts';
import { buildTopology, topologyProblem } from '../../algorithms/topology/build.ts';

export function topologyRule(kind: RoundsKind): ConfigRule<RoundsExperiment> {
  return {
    reads: ['nodes', `${kind}.topology`],
    check(experiment, refuse) {
      const { topology } = roundsSectionOf(experiment);
      for (const [i, graph] of topologiesIn(topology).entries())
        checkTopology(
          [kind, 'topology', ...(isSequence(topology) ? ['sequence', i] : [])],
          graph,
          experiment,
          refuse,
        );
    },
  };
}

/** Returns one topology with the edges of all of a sequence's graphs, or else the first of them that's invalid. */
export function unionOf(
  topology: ChangingTopology,
  experiment: Pick<Experiment, 'nodes'>,
): TopologySpec {
  if (!isSequence(topology)) return topologySpec(topology, experiment);
  const n = nodeCount(experiment);
  const specs = topology.sequence.map((graph) => topologySpec(graph, experiment));
  const edgesOf = (spec: TopologySpec): Edge[] =>
    buildTopology(spec, n).flatMap((row, from) => row.map((to): Edge => [from, to]));
  const invalid = specs.find((spec) => topologyProblem(spec, n) !== undefined);
  return invalid ?? { kind: 'edges', edges: specs.flatMap(edgesOf) };
}

/** Fills in the seeds that this run's graphs get. */
export function drawnTopology(topology: ChangingTopology, random: Random): ChangingTopology {
  if (!isSequence(topology)) return withGraphSeed(topology, random);
  return {
    sequence: topology.sequence.map((graph, i) => withGraphSeed(graph, random.fork(`graph#${i}`))),
  };
}

/** Maps each node to the nodes that it sends to. */
export function speaksToOf(
  experiment: Pick<Experiment, 'nodes'>,
  graph: Graph,
): NonNullable<RoundPlan['speaksTo']> {
  const ids = nodeIds(experiment);
  return Object.fromEntries(
    ids.map((id, i) => [id, (graph[i] ?? []).flatMap((j) => ids[j] ?? [])]),
  );
}
