/**
 * Measures how fast information spreads through a graph with faulty nodes. Start with a set A of honest nodes, and in
 * each round, add every honest node that has more than f in-neighbors in the set. We say that A propagates to the other
 * honest nodes if the set eventually includes them all. If the graph tolerates f Byzantine nodes, then for any two
 * complementary sets, one propagates to the other.
 *
 * Source: Vaidya, Tseng, Liang 2012, definitions 2 and 3, lemma 2.
 */
import { bitCount, firstBits, lowestBit, setOf, subsets } from './bit-sets.ts';
import { DECIDABLE_NODES_MAX } from './conditions.ts';
import { inNeighbours, type Graph, leastInDegree } from './graph.ts';

/**
 * Returns the number of rounds it takes one group to propagate to the other, maximized over all choices of at most f
 * Byzantine nodes and all splits of the honest nodes into two groups. The graph must tolerate f Byzantine nodes.
 *
 * The result is exact for graphs that are small enough to search. For larger graphs, it's n - f - 1, which is always
 * enough because the propagating group has at least f + 1 nodes and gains at least one node per round. For a complete
 * graph, the result is 1, because one of the groups has more than f nodes.
 */
export function propagationRounds(graph: Graph, f: number): number {
  const n = graph.length;
  const enough = Math.max(1, n - f - 1);
  if (leastInDegree(graph) === n - 1) return 1;
  if (n > DECIDABLE_NODES_MAX) return enough;
  const senders = inNeighbours(graph).map(setOf);
  let most = 1;
  for (let liars = 0; liars <= Math.min(f, n - 2); liars++) {
    for (const faulty of subsets(n, liars)) {
      most = Math.max(most, slowestSplit(senders, firstBits(n) & ~faulty, f));
    }
  }
  return most;
}

/** Returns the maximum number of rounds needed by any split of the honest nodes. */
function slowestSplit(senders: readonly number[], honest: number, f: number): number {
  const first = honest & -honest;
  let most = 1;
  // Combine the first node with each subset of the other nodes, so that we visit every split exactly once.
  const others = honest & ~first;
  for (let part = others; part !== 0;) {
    part = (part - 1) & others;
    const one = part | first;
    const there = roundsFrom(one, senders, honest, f);
    const back = there === 1 ? 1 : roundsFrom(honest & ~one, senders, honest, f);
    most = Math.max(most, Math.min(there, back));
  }
  return most;
}

/** Returns the number of rounds needed to reach all honest nodes from `start`, or Infinity if that never happens. */
function roundsFrom(start: number, senders: readonly number[], honest: number, f: number): number {
  let reached = start;
  for (let rounds = 0; ; rounds++) {
    const rest = honest & ~reached;
    if (rest === 0) return rounds;
    let fresh = 0;
    for (let left = rest; left !== 0; left &= left - 1) {
      if (bitCount((senders[lowestBit(left)] ?? 0) & reached) > f) fresh |= left & -left;
    }
    if (fresh === 0) return Infinity;
    reached |= fresh;
  }
}
