/**
 * Decides exactly whether an incomplete graph tolerates faults. If it doesn't, the counterexample is a pair of groups
 * that can be kept apart. Deciding robustness is coNP-complete (Zhang, Fata, Sundaram 2015), so the search takes
 * exponential time. Don't pass graphs with more than `DECIDABLE_NODES_MAX` nodes.
 *
 * Sources: LeBlanc, Zhang, Koutsoukos, Sundaram 2013 (robustness); Vaidya, Tseng, Liang 2012 (the IABC condition). Each
 * function explains how its condition reduces to a search for closed groups, which `SeparationSearch` defines.
 */
import { membersOf, setOf, subsets, bitCount, firstBits, lowestBit } from './bit-sets.ts';
import { type Graph, inNeighbours } from './graph.ts';

/**
 * The maximum number of nodes for an exhaustive search. In a benchmark of ten graph families with up to 5 faults, the
 * slowest took 0.8 s with 18 nodes, 1.8 s with 20 nodes, and 39 s with 24 nodes.
 */
export const DECIDABLE_NODES_MAX = 18;

/** A counterexample in which the faulty nodes can keep two groups apart. Each list is in ascending order. */
export interface Cut {
  readonly left: readonly number[];
  readonly right: readonly number[];
  readonly faulty: readonly number[];
}

/**
 * Finds a counterexample to the condition for tolerating f Byzantine nodes that can equivocate. The condition is that
 * for every set F of at most f nodes, and every partition L, C, R of the other nodes with L and R nonempty, either some
 * node in L has at least `threshold` in-neighbors in C and R, or some node in R has that many in L and C. The threshold
 * is f + 1 for synchronous rounds and 2f + 1 for asynchronous rounds.
 *
 * So L and R are a counterexample if and only if both are closed once F is removed. We only need to try the largest
 * sets F, because both groups stay closed if a node moves into F from C or from a group that has other members.
 *
 * @returns a cut with f faulty nodes (or fewer, if the graph is too small), or undefined if the condition holds.
 */
export function iabcCut(graph: Graph, f: number, threshold: number): Cut | undefined {
  return findCut(graph, threshold, { faulty: f, as: 'removed' });
}

/** Like `iabcCut`, but finds two groups that this specific set of faulty nodes can keep apart. */
export function cutBy(faulty: readonly number[], graph: Graph, threshold: number): Cut | undefined {
  const found = new SeparationSearch(graph, threshold).find({ removed: setOf(faulty) });
  if (found === undefined) return undefined;
  return { left: membersOf(found.left), right: membersOf(found.right), faulty };
}

/**
 * Finds a counterexample to (r, s)-robustness. A graph is (r, s)-robust if, for any two disjoint, nonempty sets of
 * nodes, either every node in one set has at least r in-neighbors outside that set, or the two sets together contain at
 * least s such nodes. With r = s = f + 1, this is necessary and sufficient for W-MSR to tolerate f faulty nodes that
 * each send the same value to all their neighbors.
 *
 * The search exempts s - 1 nodes from the threshold. The exempt nodes can be inside or outside a group.
 *
 * @returns undefined if the graph is (r, s)-robust.
 */
export function robustnessCut(graph: Graph, r: number, s: number): Cut | undefined {
  return findCut(graph, r, { faulty: s - 1, as: 'exempt' });
}

/**
 * Returns the largest r for which the graph is r-robust, meaning that of any two disjoint, nonempty sets, at least one
 * contains a node with r or more in-neighbors outside that set. Complete graphs attain the maximum, ceil(n/2).
 */
export function robustness(graph: Graph): number {
  const most = Math.ceil(graph.length / 2);
  let r = 0;
  while (r < most && robustnessCut(graph, r + 1, 1) === undefined) r += 1;
  return r;
}

/**
 * Tries every node subset of size `faulty` as the faulty set, and returns the first cut found. The size is capped so
 * that at least two nodes remain outside the set.
 */
function findCut(
  graph: Graph,
  threshold: number,
  { faulty, as }: { readonly faulty: number; readonly as: 'removed' | 'exempt' },
): Cut | undefined {
  const search = new SeparationSearch(graph, threshold);
  const size = Math.max(0, Math.min(faulty, graph.length - 2));
  for (const chosen of subsets(graph.length, size)) {
    const found = search.find({ [as]: chosen });
    if (found === undefined) continue;
    const groups = { left: membersOf(found.left), right: membersOf(found.right) };
    return { ...groups, faulty: membersOf(chosen) };
  }
  return undefined;
}

/** Two groups of nodes, stored as bit sets, that have too few edges between them to influence each other. */
interface Separation {
  readonly left: number;
  readonly right: number;
}

/**
 * The search that all the graph conditions use. It looks for two disjoint, nonempty groups in which no node has enough
 * in-neighbors outside its own group. Such groups can stay apart forever.
 *
 * A set is closed if every nonexempt member has fewer than `threshold` in-neighbors outside the set. The union of
 * closed sets is closed, so every set has a unique largest closed subset. We find that subset by repeatedly removing
 * nodes that have too many outside in-neighbors. The search tracks the largest closed set that each group could still
 * become. When both sets contain a node, it tries removing the node from each set in turn. Two groups exist if and only
 * if some branch makes the sets disjoint before either becomes empty.
 */
class SeparationSearch {
  readonly #inNeighbours: readonly number[];
  readonly #all: number;
  readonly #threshold: number;
  #universe = 0;
  #exempt = 0;

  /**
   * @param graph Must have at most 30 nodes, which is the capacity of a bit set.
   * @param threshold The number of outside in-neighbors it takes to influence a group member. Must be at least 1.
   */
  constructor(graph: Graph, threshold: number) {
    this.#inNeighbours = inNeighbours(graph).map(setOf);
    this.#all = firstBits(graph.length);
    this.#threshold = threshold;
  }

  /**
   * Returns two disjoint closed groups, or undefined if there are none. Takes exponential time in the number of nodes.
   * @param removed Nodes that belong to neither group and don't count as in-neighbors.
   * @param exempt Nodes that the threshold doesn't apply to. A group with only exempt nodes counts as empty.
   */
  find({ removed = 0, exempt = 0 }): Separation | undefined {
    this.#universe = this.#all & ~removed;
    this.#exempt = exempt;
    const all = this.#closedPart(this.#universe);
    const first = all & ~exempt;
    if (first === 0) return undefined;
    // The groups are interchangeable, so we can assume that the lowest node in `first` isn't in the left group.
    return this.#search(all & ~(1 << lowestBit(first)), all, 0);
  }

  /** @param kept Nodes that the left group must contain. */
  #search(leftMost: number, rightMost: number, kept: number): Separation | undefined {
    const left = this.#closedPart(leftMost);
    if ((left & kept) !== kept) return undefined;
    const right = this.#closedPart(rightMost);
    if (this.#leastSize(left) + this.#leastSize(right) > bitCount(left | right)) return undefined;
    const both = left & right;
    if (both === 0) return { left, right };
    const contested = both & -both;
    return (
      this.#search(left & ~contested, right, kept) ??
      this.#search(left, right & ~contested, kept | contested)
    );
  }

  /** Returns the largest closed subset of `within`. */
  #closedPart(within: number): number {
    let set = within;
    for (;;) {
      const outside = this.#universe & ~set;
      let influenced = 0;
      for (let rest = set & ~this.#exempt; rest !== 0; rest &= rest - 1) {
        const heard = this.#inNeighbours[lowestBit(rest)] ?? 0;
        if (bitCount(heard & outside) >= this.#threshold) influenced |= rest & -rest;
      }
      if (influenced === 0) return set;
      set &= ~influenced;
    }
  }

  /**
   * Returns a lower bound on the size of a closed subset with a nonexempt member, or Infinity if there's no such
   * subset. The subset must contain all but threshold - 1 of the nonexempt member's in-neighbors.
   */
  #leastSize(set: number): number {
    let least = Infinity;
    for (let rest = set & ~this.#exempt; rest !== 0; rest &= rest - 1) {
      const heard = bitCount((this.#inNeighbours[lowestBit(rest)] ?? 0) & this.#universe);
      least = Math.min(least, heard - this.#threshold + 2);
    }
    return Math.max(1, least);
  }
}
