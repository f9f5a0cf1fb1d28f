/** The neighbours of each node in the topology of a plan. */
import type { NodeId } from '../core/ids.ts';
import { buildTopology } from '../topology/build.ts';
import type { Graph } from '../topology/graph.ts';
import type { TopologySpec } from '../topology/spec.ts';

/** By topology: in a simulation, all nodes have the same plan. */
const graphCache = new WeakMap<TopologySpec, Graph>();

/** The graph; undefined where all speak to all, which would be far too many edges to write down. */
export function graphOf(topology: TopologySpec | undefined, n: number): Graph | undefined {
  if (topology === undefined || topology.kind === 'complete') return undefined;
  const known = graphCache.get(topology);
  if (known?.length === n) return known;
  const graph = buildTopology(topology, n);
  graphCache.set(topology, graph);
  return graph;
}

/** A node and those that it can speak to. @param self Its place among all ids. */
export function neighbourhoodOf(
  self: number,
  ids: readonly NodeId[],
  graph: Graph | undefined,
): readonly NodeId[] {
  if (graph === undefined) return ids;
  return [self, ...(graph[self] ?? [])].map((index) => ids[index]).filter((id) => id !== undefined);
}
