/**
 * The neighbor rules, which are used on incomplete graphs. Both drop up to f of the neighbors' values from each end,
 * then take the unweighted mean of the remaining values and the node's own value. They keep no state between rounds and
 * have no stopping condition.
 *
 * Source: LeBlanc, Zhang, Koutsoukos, Sundaram 2013 (W-MSR); Vaidya, Tseng, Liang 2012 (IABC, algorithm 1).
 */
import type { Arithmetic } from './arithmetic.ts';
import { reduce } from './multiset.ts';
import type { NeighbourRuleName } from './plan.ts';

/** Determines which neighbor values a node includes in its mean. */
interface NeighbourRule {
  readonly name: NeighbourRuleName;
  /** Describes the rule in help text and generated docs. */
  readonly summary: string;
  /**
   * @param others The neighbors' values in ascending order. The list isn't modified.
   * @param f The maximum number of Byzantine nodes in the whole graph.
   * @returns the values to keep, which may be none. O(length).
   */
  readonly keep: <V>(
    arithmetic: Arithmetic<V>,
    own: V,
    others: readonly V[],
    f: number,
  ) => readonly V[];
}

export const NEIGHBOUR_RULES: Readonly<Record<NeighbourRuleName, NeighbourRule>> = Object.freeze({
  'w-msr': {
    name: 'w-msr',
    summary:
      "the mean of the node's own value and its neighbors' values, dropping up to f above its own and up to f below",
    keep: ({ compare }, own, others, f) => {
      const lower = others.filter((value) => compare(value, own) < 0).length;
      const higher = others.filter((value) => compare(value, own) > 0).length;
      return others.slice(Math.min(f, lower), others.length - Math.min(f, higher));
    },
  },
  iabc: {
    name: 'iabc',
    summary:
      "the mean of the node's own value and its neighbors' values, dropping the neighbors' f lowest and f highest",
    // Limit the trim to half the list, because a node in a poorly connected graph may receive 2f values or fewer.
    keep: (_, __, others, f) => reduce(others, Math.min(f, Math.ceil(others.length / 2))),
  },
});

/**
 * Computes the next value using a neighbor rule. As long as at most f neighbors are Byzantine, the result is within the
 * range of the honest values that it was computed from.
 * @param others The neighbors' values, in any order. The list isn't modified.
 */
export function applyNeighbourRule<V>(
  arithmetic: Arithmetic<V>,
  { rule, f }: { readonly rule: NeighbourRuleName; readonly f: number },
  own: V,
  others: readonly V[],
): V {
  const sorted = others.toSorted(arithmetic.compare);
  const kept = NEIGHBOUR_RULES[rule].keep(arithmetic, own, sorted, f);
  return arithmetic.mean([own, ...kept].toSorted(arithmetic.compare));
}
