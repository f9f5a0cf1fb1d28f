/** Finds which pairs of nodes can exchange messages, for any kind of experiment. */
import type { Experiment } from './experiment.ts';
import { nodeCount } from './schema/nodes.ts';
import { type TopologyConfig, topologiesIn } from './schema/sections/topology.ts';
import { fixedGraphOf } from './schema/topology.ts';
import { valueAt } from './schema/problem.ts';

/** Returns the graphs that an experiment's nodes communicate over. Empty if any node can send to any other. */
export function topologiesOf(experiment: Experiment): readonly TopologyConfig[] {
  if (experiment.experiment === 'agreement') return topologiesIn(experiment.agreement.topology);
  // Byzantine nodes that forge points also hear from nodes that aren't their neighbors.
  if (experiment.experiment === 'vectors')
    return experiment.faults.liars ? [] : topologiesIn(experiment.vectors.topology);
  if ('protocol' in experiment) return [experiment.protocol.topology];
  if (experiment.experiment !== 'gossip') return [];
  return [experiment.gossip, experiment.averaging].flatMap((section) =>
    [section?.topology].filter((graph) => graph !== undefined),
  );
}

/** Like `possibleLinks`, but adds the links that only carry acknowledgments, feedback, or membership probes. */
export function linksWithReplies(experiment: Experiment): (node: number) => readonly number[] {
  const receiversOf = possibleLinks(experiment);
  if (experiment.experiment !== 'gossip') return receiversOf;
  const { gossip, membership } = experiment;
  const all = Array.from({ length: nodeCount(experiment) }, (_, node) => node);
  if (membership !== undefined) return (node) => all.toSpliced(node, 1);
  const hasReplies = gossip?.mode === 'spec' || valueAt(gossip, ['stop', 'feedback']) === true;
  const graph =
    hasReplies && gossip?.topology ? fixedGraphOf(gossip.topology, experiment) : undefined;
  const senders = all.map((): number[] => []);
  for (const node of all) for (const to of graph?.[node] ?? []) senders[to]?.push(node);
  return (node) => [...receiversOf(node), ...(senders[node] ?? [])];
}

/** Returns the indices of the nodes that each node can send to. A graph that differs by run could have any link. */
export function possibleLinks(experiment: Experiment): (node: number) => readonly number[] {
  const graphs = topologiesOf(experiment).map((topology) => fixedGraphOf(topology, experiment));
  const all = Array.from({ length: nodeCount(experiment) }, (_, node) => node);
  if (graphs.length === 0 || graphs.includes(undefined)) return (node) => all.toSpliced(node, 1);
  return (node) => [...new Set(graphs.flatMap((graph) => graph?.[node] ?? []))];
}
