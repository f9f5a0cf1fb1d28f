/** The components of a graph that receive no mass from outside, so that each converges to a mean of its own. */
import type { Graph } from '../../topology/graph.ts';
import { connectedComponents, reachableFrom } from '../../topology/reach.ts';
import type { AveragingMode } from './averaging.ts';

interface Obstacles {
  readonly isDead: (node: number) => boolean;
  readonly isCut: (from: number, to: number) => boolean;
}

/** The isolated components of the live nodes. A single component stands for all live nodes, as they follow it. */
export function isolatedComponents(
  graph: Graph,
  mode: AveragingMode,
  { isDead, isCut }: Obstacles,
): readonly (readonly number[])[] {
  const living = [...graph.keys()].filter((node) => !isDead(node));
  const passes = (from: number, to: number): boolean => !isDead(to) && !isCut(from, to);
  // The usual case needs no copy of the graph.
  const reached = reachableFrom(graph, living.slice(0, 1), passes);
  if (living.length > 0 && living.every((node) => reached[node] === 1)) return [living];
  const flows = graph.map((): number[] => []);
  for (const from of living) {
    for (const to of graph[from] ?? []) {
      if (!passes(from, to)) continue;
      flows[from]?.push(to);
      // The reply to an offer travels against the direction of the edge.
      if (mode !== 'push-sum' && passes(to, from)) flows[to]?.push(from);
    }
  }
  const parts = connectedComponents(flows, living);
  return parts.length === 1 ? [living] : parts;
}
