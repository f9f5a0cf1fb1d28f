/**
 * Decides exactly which incomplete graphs tolerate faults. If a graph does not, the evidence is two groups
 * that can stay apart. Deciding robustness is coNP-complete (Zhang, Fata, Sundaram 2015), so the search is
 * exponential, and graphs above `DECIDABLE_NODES_MAX` must not be passed.
 *
 * Sources: LeBlanc, Zhang, Koutsoukos, Sundaram 2013 (robustness); Vaidya, Tseng, Liang 2012 (the condition
 * of IABC). Each function explains why its condition is a search for closed groups. Here a node
 * "hears" its in-neighbours.
 */
import { membersOf, setOf, subsets, bitCount, firstBits, lowestBit } from './bit-sets.ts';
import { type Graph, inNeighbours } from './graph.ts';

/**
 * The largest graph for which a condition is decided. Among ten families of graphs with up to 5 faults, the
 * slowest took 0.8 s with 18 nodes, 1.8 s with 20 and 39 s with 24.
 */
export const DECIDABLE_NODES_MAX = 18;

/** Why a condition does not hold: the faulty nodes can keep two groups apart. Node numbers are ascending. */
export interface Cut {
  readonly left: readonly number[];
  readonly right: readonly number[];
  readonly faulty: readonly number[];
}

/**
 * A counterexample to the condition under which a graph tolerates f Byzantine nodes that may send different
 * values to different nodes: for every set F of at most f nodes and every partition L, C, R of the others
 * with L and R not empty, some node of L hears `threshold` nodes of C and R, or some node of R hears as many
 * of L and C. The threshold is f + 1 with synchronous rounds and 2f + 1 with asynchronous ones.
 *
 * So L and R are a counterexample exactly if both are closed in the graph without F. Only the largest sets F
 * matter: both groups stay closed if a node moves to F from C, or from a group that has other nodes.
 *
 * @returns a cut with f faulty nodes, or fewer if there are not enough nodes; undefined when the condition
 *   holds.
 */
export function iabcCut(graph: Graph, f: number, threshold: number): Cut | undefined {
  return findCut(graph, threshold, { faulty: f, as: 'removed' });
}

/** Like `iabcCut`, for exactly these faulty nodes: two groups that they can keep apart. */
export function cutBy(faulty: readonly number[], graph: Graph, threshold: number): Cut | undefined {
  const found = new SeparationSearch(graph, threshold).find({ removed: setOf(faulty) });
  if (found === undefined) return undefined;
  return { left: membersOf(found.left), right: membersOf(found.right), faulty };
}

/**
 * A counterexample to (r, s)-robustness: for any two disjoint, non-empty sets of nodes, either every node of
 * one set hears r or more nodes outside it, or both sets together have at least s such nodes. With r = s = f
 * + 1 this is necessary and sufficient for W-MSR to tolerate f nodes that send the same value to all.
 *
 * The search exempts s - 1 nodes, which may hear more, from the threshold. They may be inside or outside a
 * group.
 *
 * @returns undefined when the graph is (r, s)-robust.
 */
export function robustnessCut(graph: Graph, r: number, s: number): Cut | undefined {
  return findCut(graph, r, { faulty: s - 1, as: 'exempt' });
}

/**
 * The largest r for which the graph is r-robust: of any two disjoint, non-empty sets of nodes, one has a node
 * that hears r or more nodes outside it. At most ceil(n/2), which complete graphs attain.
 */
export function robustness(graph: Graph): number {
  const most = Math.ceil(graph.length / 2);
  let r = 0;
  while (r < most && robustnessCut(graph, r + 1, 1) === undefined) r += 1;
  return r;
}

/** Tries every set of `faulty` nodes until one has a cut. The sets are smaller if fewer than two nodes would remain. */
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

/** Two groups that do not hear enough of each other, as bit sets. */
interface Separation {
  readonly left: number;
  readonly right: number;
}

/**
 * The search behind all conditions on incomplete graphs: two disjoint, non-empty groups in which no node
 * hears enough nodes outside its own group. Such groups can stay apart for ever.
 *
 * A set is closed when each member, except exempt ones, hears fewer than `threshold` nodes outside the set.
 * The union of closed sets is closed, so every set has one largest closed subset. It is found by removing
 * nodes that hear too many, until there are none. The search keeps, for each group, the largest closed set
 * that it may still become, and decides for one node at a time which group loses it. Two groups exist exactly
 * if some branch makes the sets disjoint before either has lost all members.
 */
class SeparationSearch {
  readonly #inNeighbours: readonly number[];
  readonly #all: number;
  readonly #threshold: number;
  #universe = 0;
  #exempt = 0;

  /**
   * @param graph At most 30 nodes, the capacity of a bit set.
   * @param threshold How many nodes outside its group a member must hear to be influenced by them; at least
   *   1.
   */
  constructor(graph: Graph, threshold: number) {
    this.#inNeighbours = inNeighbours(graph).map(setOf);
    this.#all = firstBits(graph.length);
    this.#threshold = threshold;
  }

  /**
   * Two such groups, or undefined when there are none. Exponential in the number of nodes.
   * @param removed Nodes that belong to neither group and are not counted as heard.
   * @param exempt Nodes that may be in a group without meeting the threshold. A group of only such nodes
   *   counts as empty.
   */
  find({ removed = 0, exempt = 0 }): Separation | undefined {
    this.#universe = this.#all & ~removed;
    this.#exempt = exempt;
    const all = this.#closedPart(this.#universe);
    const first = all & ~exempt;
    if (first === 0) return undefined;
    // The groups are interchangeable, so the left one loses this node.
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

  /** The largest closed subset. */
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
   * A lower bound on the size of closed subsets that count: a member's group contains all nodes that the
   * member hears, except threshold - 1. Infinity when there is no such subset.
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
