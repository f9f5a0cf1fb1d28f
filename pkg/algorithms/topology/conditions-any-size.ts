/**
 * Decides whether a graph of any size tolerates f Byzantine nodes, as defined by `iabcCut` with threshold f + 1. These
 * shortcuts don't cover every graph. The remaining graphs need the exhaustive search in `conditions.ts`.
 *
 * A group is closed if each of its nodes has at most f in-neighbors outside the group, not counting the faulty nodes F.
 * The graph tolerates f Byzantine nodes if and only if no choice of F leaves two disjoint, nonempty closed groups. Each
 * function explains why its result is correct, and the tests compare the results with the exhaustive search.
 */
import type { Cut } from './conditions.ts';
import { hopsFrom, inNeighbours, type Graph } from './graph.ts';
import { searchFromEach } from './reachability.ts';

/**
 * Finds two groups that f Byzantine nodes can keep apart. Returns 'none' if no such groups exist, or undefined if a
 * full search is needed to tell.
 */
export function cutAtAnySize(graph: Graph, f: number): Cut | 'none' | undefined {
  if (f === 0) return cutWithoutFaults(graph) ?? 'none';
  const n = graph.length;
  if (n <= 3 * f) return undefined;
  const senders = inNeighbours(graph);
  const degrees = senders.map(({ length }) => length);
  const least = Math.min(...degrees);
  if (least <= 2 * f) return cutAround(degrees.indexOf(least), senders, f);
  const isTolerant =
    isDense(least, n, f) || hubCount(graph, senders) > 2 * f || isRobustCirculant(graph, f);
  return isTolerant ? 'none' : undefined;
}

/**
 * Whether each node sends to the next 4f + 1 nodes around a circle, regardless of any other edges. If each node sends
 * to the next k nodes, the graph is ceil(k/2)-robust (Usevitch and Panagou 2017), so this graph is (2f + 1)-robust. The
 * graph is still (f + 1)-robust after removing any set of nodes that contains at most f of each remaining node's
 * in-neighbors (LeBlanc et al. 2013).
 */
export function isRobustCirculant(graph: Graph, f: number): boolean {
  const [n, reach] = [graph.length, 4 * f + 1];
  return graph.every(
    (receivers, node) =>
      receivers.filter((other) => (other - node + n) % n <= reach).length === reach,
  );
}

/**
 * Builds a counterexample from a node with at most 2f in-neighbors. The node forms a closed group by itself if f of its
 * in-neighbors are faulty (or all of them, if there are fewer than f). The remaining nodes also form a closed group,
 * because each of them has at most one in-neighbor outside that group.
 */
function cutAround(node: number, senders: Graph, f: number): Cut {
  const heard = senders[node] ?? [];
  const others = senders.map((_, i) => i).filter((i) => i !== node);
  const faulty = [...heard, ...others.filter((i) => !heard.includes(i))].slice(0, f);
  return {
    left: [node],
    right: others.filter((i) => !faulty.includes(i)),
    faulty: faulty.toSorted((a, b) => a - b),
  };
}

/**
 * Whether the graph is too dense to have two closed groups. Each node has at least `least` in-neighbors, of which at
 * most f are faulty and at most f are outside its closed group. So a closed group has `least` - 2f + 1 nodes or more,
 * and two groups must fit within n - f nodes.
 */
function isDense(least: number, n: number, f: number): boolean {
  return 2 * (least - 2 * f + 1) > n - f;
}

/**
 * Counts the hubs, which are nodes with edges to and from every other node. If n > 3f, having more than 2f hubs is
 * sufficient, because at least f + 1 of them are correct. A group without a hub would have f + 1 outside in-neighbors,
 * so every closed group contains a hub. That hub receives from every node, so its group contains all but f of the
 * n - f correct nodes. Two such groups would need 2 (n - 2f) > n - f nodes, which is impossible.
 *
 * This is the core network from Vaidya, Tseng, Liang 2012, plus any additional edges.
 */
function hubCount(graph: Graph, senders: Graph): number {
  const others = graph.length - 1;
  return graph.filter(
    (neighbours, i) => neighbours.length === others && senders[i]?.length === others,
  ).length;
}

/**
 * Finds a counterexample for f = 0, where a group is closed if it has no incoming edges. Two disjoint closed groups
 * exist unless some node can reach all the others (Charron-Bost, Függer, Nowak 2015 call such a graph rooted).
 *
 * We visit the nodes in order and mark everything that each one reaches. Let v be the last node that was unmarked when
 * we visited it. Every node that can reach v is also reachable from v, so those nodes form one group. The nodes that v
 * can't reach form the other group.
 */
function cutWithoutFaults(graph: Graph): Cut | undefined {
  const nodes = [...graph.keys()];
  const [last = 0] = searchFromEach(graph, nodes).at(-1) ?? [];
  const [reached, reaching] = [hopsFrom(graph, last), hopsFrom(inNeighbours(graph), last)];
  const right = nodes.filter((i) => reached[i] === Infinity);
  if (right.length === 0) return undefined;
  return { left: nodes.filter((i) => reaching[i] !== Infinity), right, faulty: [] };
}
