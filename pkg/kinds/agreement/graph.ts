/** Builds an experiment's graph from `agreement.topology` or from its weight matrix. */
import type { AgreementPlan } from '../../algorithms/agreement/plan.ts';
import { buildTopology, topologyProblem } from '../../algorithms/topology/build.ts';
import { DECIDABLE_NODES_MAX, iabcCut, type Cut } from '../../algorithms/topology/conditions.ts';
import type { Graph } from '../../algorithms/topology/graph.ts';
import { cutAtAnySize } from '../../algorithms/topology/conditions-any-size.ts';
import { propagationRounds } from '../../algorithms/topology/propagation.ts';
import type { Edge, TopologySpec } from '../../algorithms/topology/spec.ts';
import { nodeCount } from '../../experiment/schema/nodes.ts';
import { isSequence } from '../../experiment/schema/sections/topology.ts';
import type { AgreementExperiment } from './schema.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import type { Rational } from '../../core/rational.ts';
import { exactMatrix } from './weight-matrix.ts';
import { speaksToOf, unionOf } from '../../experiment/rounds/graphs.ts';

/** Returns the experiment's topology, with the nodes numbered in file order. A sequence gives its union. */
export function topologyOf(experiment: WithTopology): TopologySpec {
  const { agreement, nodes } = experiment;
  const [rows, n] = [matrixOf(experiment), nodeCount(experiment)];
  if (rows === undefined || isSequence(agreement.topology))
    return unionOf(agreement.topology, { nodes });
  const edges = rows.flatMap((row, to) =>
    row.flatMap((weight, from): Edge[] =>
      weight.n === 0n || Math.max(from, to) >= n ? [] : [[from, to]],
    ),
  );
  return { kind: 'edges', edges };
}

/** For a changing graph, returns a copy of the experiment for each graph. Otherwise, returns undefined. */
export function stagesOf<E extends WithTopology>(experiment: E): readonly E[] | undefined {
  const { agreement } = experiment;
  if (!isSequence(agreement.topology)) return undefined;
  return agreement.topology.sequence.map((topology) => ({
    ...experiment,
    agreement: { ...agreement, topology },
  }));
}

export function hasFailingEdges({ agreement }: Pick<AgreementExperiment, 'agreement'>): boolean {
  return (agreement.edgeProbability ?? 1) < 1;
}

/** Returns the matrix from `agreement.weights`, if there is one. Its rows aren't normalized yet. */
export function matrixOf({
  agreement: { weights },
}: WithTopology): readonly (readonly Rational[])[] | undefined {
  if (typeof weights !== 'object' || !('matrix' in weights)) return undefined;
  return exactMatrix(weights.matrix);
}

/** Returns undefined if the topology can't be built with this number of nodes. */
export function agreementGraphOf(experiment: WithTopology): Graph | undefined {
  const spec = topologyOf(experiment);
  const n = nodeCount(experiment);
  return topologyProblem(spec, n) === undefined ? buildTopology(spec, n) : undefined;
}

/** Finds two groups that f Byzantine nodes can keep apart. Returns `undecided` if that would take too long. */
export function findCut(graph: Graph, f: number): Cut | 'none' | 'undecided' {
  const known = cutAtAnySize(graph, f);
  if (known === 'none') return known;
  if (graph.length > DECIDABLE_NODES_MAX) return known ?? 'undecided';
  return iabcCut(graph, f, f + 1) ?? 'none';
}

export function graphFieldsOf(
  experiment: Pick<AgreementExperiment, 'agreement' | 'nodes'>,
): Pick<AgreementPlan, 'speaksTo' | 'propagation' | 'fPer'> {
  const { f, fPer, weights = 'equal' } = experiment.agreement;
  const graph = agreementGraphOf(experiment);
  if (graph === undefined) return {};
  // The proven rate assumes a fixed graph, equal weights, and at most f Byzantine nodes in total.
  const hasRate =
    !isSequence(experiment.agreement.topology) &&
    !hasFailingEdges(experiment) &&
    weights === 'equal' &&
    fPer !== 'neighbourhood' &&
    findCut(graph, f) === 'none';
  return {
    speaksTo: speaksToOf(experiment, graph),
    ...(hasRate && { propagation: propagationRounds(graph, f) }),
    ...(fPer === 'neighbourhood' && { fPer }),
  };
}

/** The settings that determine the graph. */
export interface WithTopology {
  readonly agreement: Pick<AgreementExperiment['agreement'], 'topology' | 'weights'>;
  readonly nodes: Experiment['nodes'];
}
