/**
 * How fast information crosses a graph with faulty nodes. A set A of honest nodes propagates to the other
 * honest nodes if the set of reached nodes grows to all of them. In each round it grows by the nodes that
 * hear more than f of those reached before. If the graph tolerates f liars, one of any two complementary sets
 * propagates to the other.
 *
 * Source: Vaidya, Tseng, Liang 2012, definitions 2 and 3, lemma 2.
 */
import { bitCount, firstBits, lowestBit, setOf, subsets } from './bit-sets.ts';
import { DECIDABLE_NODES_MAX } from './conditions.ts';
import { inNeighbours, type Graph, leastInDegree } from './graph.ts';

/**
 * The number of rounds after which one part has propagated to the other, for every choice of at most f liars
 * and every split of the honest nodes into two parts. The graph must tolerate f liars.
 *
 * @returns the exact number for graphs small enough to be decided. For larger ones n - f - 1, which is always
 *   enough: the first part has at least f + 1 nodes, and each round reaches at least one more. For a complete
 *   graph 1, as one part has more than f nodes.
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

/** The most rounds that any split of the honest nodes needs. */
function slowestSplit(senders: readonly number[], honest: number, f: number): number {
  const first = honest & -honest;
  let most = 1;
  // All subsets of the others, each together with the first node: this gives every split once.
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

/** Rounds until all honest nodes are reached from `start`; Infinity if that never happens. */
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
