/** Finds which pairs of nodes can exchange messages, for any kind of experiment. */
import type { Experiment } from './experiment.ts';
import { nodeCount } from './schema/nodes.ts';
import { type TopologyConfig, topologiesIn } from './schema/sections/topology.ts';
import { fixedGraphOf } from './schema/topology.ts';

/** Returns the graphs that an experiment's nodes communicate over. Empty if any node can send to any other. */
export function topologiesOf(experiment: Experiment): readonly TopologyConfig[] {
  if (experiment.experiment === 'agreement') return topologiesIn(experiment.agreement.topology);
  if (experiment.experiment === 'protocol') return [experiment.protocol.topology];
  if (experiment.experiment !== 'gossip') return [];
  return [experiment.gossip, experiment.averaging].flatMap((section) =>
    [section?.topology].filter((graph) => graph !== undefined),
  );
}

/** Returns the indices of the nodes that each node can send to. A graph that differs by run could have any link. */
export function possibleLinks(experiment: Experiment): (node: number) => readonly number[] {
  const graphs = topologiesOf(experiment).map((topology) => fixedGraphOf(topology, experiment));
  const all = Array.from({ length: nodeCount(experiment) }, (_, node) => node);
  if (graphs.length === 0 || graphs.includes(undefined)) return (node) => all.toSpliced(node, 1);
  return (node) => [...new Set(graphs.flatMap((graph) => graph?.[node] ?? []))];
}
