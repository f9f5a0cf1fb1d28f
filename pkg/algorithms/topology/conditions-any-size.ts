/**
 * Decides for graphs of any size whether they tolerate f Byzantine nodes, in the sense of `iabcCut` with the threshold
 * f + 1. Some graphs are not covered; for these only the search of `conditions.ts` gives an answer.
 *
 * A group is closed when each of its nodes hears (has as in-neighbours) at most f nodes outside the group, not counting
 * the faulty nodes F. The graph tolerates f liars exactly if no choice of F leaves two disjoint, non-empty closed
 * groups. Each function explains why its answer holds; the tests compare the answers with the search.
 */
import type { Cut } from './conditions.ts';
import { hopsFrom, inNeighbours, type Graph } from './graph.ts';
import { searchFromEach } from './reachability.ts';

/**
 * @returns two groups that f Byzantine nodes can keep apart, 'none', or undefined when a search is necessary.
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
 * Whether each node sends to the next 4f + 1 on a circle, whatever other edges there are. If each sends to the next k, the
 * graph is ceil(k/2)-robust (Usevitch and Panagou 2017), so here (2f + 1)-robust. Without any nodes of which each other one
 * hears at most f, it is still (f + 1)-robust (LeBlanc et al. 2013).
 */
export function isRobustCirculant(graph: Graph, f: number): boolean {
  const [n, reach] = [graph.length, 4 * f + 1];
  return graph.every(
    (receivers, node) =>
      receivers.filter((other) => (other - node + n) % n <= reach).length === reach,
  );
}

/**
 * A node that hears at most 2f others is a closed group by itself if f of them are faulty, or all if there
 * are fewer. All remaining nodes are a closed group too, as they hear only one node outside.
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
 * A node of a closed group hears at least `least` others, of which at most f are faulty and at most f are
 * outside. So a closed group has at least least - 2f + 1 nodes, and two of them must fit into n - f nodes.
 */
function isDense(least: number, n: number, f: number): boolean {
  return 2 * (least - 2 * f + 1) > n - f;
}

/**
 * The number of hubs: nodes that send to all others and hear them. More than 2f hubs are enough if n > 3f,
 * because f + 1 of them are correct. A group without a hub would hear f + 1 nodes outside it, so every closed
 * group has one. That hub hears all nodes, so its group contains all but f of the n - f correct nodes. Two
 * such groups would have 2 (n - 2f) > n - f nodes.
 *
 * This is the core network of Vaidya, Tseng, Liang 2012, with any additional edges.
 */
function hubCount(graph: Graph, senders: Graph): number {
  const others = graph.length - 1;
  return graph.filter(
    (neighbours, i) => neighbours.length === others && senders[i]?.length === others,
  ).length;
}

/**
 * Without faults a group is closed when it hears no node outside. Two disjoint closed groups exist unless
 * some node reaches all others (Charron-Bost, Függer, Nowak 2015 call such a graph rooted).
 *
 * Visit the nodes in order and mark all that each one reaches. The last node that was not marked before is
 * heard only by nodes that it reaches itself: they are one group. The nodes that it does not reach are the
 * other one.
 */
function cutWithoutFaults(graph: Graph): Cut | undefined {
  const nodes = [...graph.keys()];
  const [last = 0] = searchFromEach(graph, nodes).at(-1) ?? [];
  const [reached, reaching] = [hopsFrom(graph, last), hopsFrom(inNeighbours(graph), last)];
  const right = nodes.filter((i) => reached[i] === Infinity);
  if (right.length === 0) return undefined;
  return { left: nodes.filter((i) => reaching[i] !== Infinity), right, faulty: [] };
}
