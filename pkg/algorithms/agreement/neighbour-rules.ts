/**
 * The neighbour rules, for incomplete graphs. Both drop as many of the neighbours' values on each side as there
 * may be liars, and take the unweighted mean of the rest and the node's own value. They have no memory of
 * earlier rounds, and do not stop by themselves.
 *
 * Source: LeBlanc, Zhang, Koutsoukos, Sundaram 2013 (W-MSR); Vaidya, Tseng, Liang 2012 (IABC, algorithm 1).
 */
import type { Arithmetic } from './arithmetic.ts';
import { reduce } from './multiset.ts';
import type { NeighbourRuleName } from './plan.ts';

/** Which values of its neighbours a node includes in the mean. */
interface NeighbourRule {
  readonly name: NeighbourRuleName;
  /** What the rule computes, for help texts and generated documents. */
  readonly summary: string;
  /**
   * @param others The neighbours' values, ascending; not modified.
   * @param f The most liars among all nodes.
   * @returns the values that are kept, possibly none. O(length).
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
      'the mean of the own value and those of the neighbours, without the f highest above the own one and ' +
      'the f lowest below it',
    keep: ({ compare }, own, others, f) => {
      const lower = others.filter((value) => compare(value, own) < 0).length;
      const higher = others.filter((value) => compare(value, own) > 0).length;
      return others.slice(Math.min(f, lower), others.length - Math.min(f, higher));
    },
  },
  iabc: {
    name: 'iabc',
    summary:
      'the mean of the own value and those of the neighbours, without their f lowest and f highest',
    // On a graph that violates IABC's condition a node may receive 2f values or fewer, and then drops them all.
    keep: (_, __, others, f) => reduce(others, Math.min(f, Math.ceil(others.length / 2))),
  },
});

/**
 * The next value by a neighbour rule. It lies between the lowest and the highest of the honest values from which
 * it was computed, as long as at most f neighbours lie.
 * @param others The neighbours' values, in any order; not modified.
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
