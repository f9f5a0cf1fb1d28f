/** How a node computes its next point from the received ones, and how fast the nodes converge. */

import { invariant } from '../../core/errors.ts';
import { ZERO, compare, fraction, mul, type Rational } from '../../core/rational.ts';
import type { VectorsPlan } from './plan.ts';
import {
  boxOf,
  diagonalSquared,
  diameterSquared,
  extremesOf,
  midpointOf,
  boxSides,
  snapToGrid,
  type Point,
} from './point.ts';
import { safePoints } from './radon.ts';
import { exactValue } from '../agreement/spread.ts';

/** Where all points stay: in the convex hull of the inputs, or only in the box around them. */
export type VectorValidity = 'hull' | 'box';

export interface VectorRule {
  /** The worst faults that the rule tolerates. */
  readonly tolerates: 'crashes' | 'lies';
  /** The k of its condition "n > kf", for points with this many coordinates. */
  readonly nodesPerFault: (dimension: number) => number;
  /** The most faults that the rule supports, whatever n is. */
  readonly faultsMax: number;
  /**
   * The next point.
   * @param points At least one, the node's own first, the others in any order.
   * @param f The most lies among them.
   */
  readonly next: (points: readonly Point[], f: number) => Point;
  /**
   * Whether the next point is moved to the nearest grid point, as its number of digits would otherwise grow
   * without bound.
   */
  readonly snaps: boolean;
  /** The strongest validity that the rule guarantees. */
  readonly validity: VectorValidity;
  /** The square of the size that the rule reduces; never below the square of the diameter. */
  readonly sizeSquared: (points: readonly Point[]) => Rational;
  /**
   * The factor by which one round reduces `sizeSquared`, at least, if every two nodes have a sender in common (a
   * non-split round).
   */
  readonly factorSquared: Rational;
}

export const VECTOR_RULES = {
  /**
   * The midpoint of the two received points that are farthest apart. Each round multiplies the diameter by at
   * most sqrt(7/8).
   *
   * Proof: let D be the diameter. Let two nodes receive points with diameters r and s, with a common point z,
   * and let m and k be their midpoints. The four distances between the end points are at most D, so
   * |m - k|^2 <= D^2 - (r^2 + s^2)/4 (parallelogram law). As z is within r of both end points of r,
   * |m - z|^2 <= 3/4 r^2, and likewise |k - z|^2 <= 3/4 s^2. So |m - k|^2 <= 3/4 (r + s)^2 <= 3/2 (r^2 + s^2).
   * If r^2 + s^2 >= D^2/2, the first bound gives 7/8 D^2; otherwise the second gives 3/4 D^2. (With a threshold
   * of 4/7 instead of 1/2 they give 6/7, so the bound is not tight.)
   *
   * Source: Függer and Nowak, "Fast multidimensional asymptotic and approximate consensus" (DISC 2018),
   * MidExtremes.
   */
  'mid-extremes': {
    tolerates: 'crashes',
    nodesPerFault: () => 2,
    faultsMax: Infinity,
    snaps: false,
    next: (points) => {
      const extremes = extremesOf(points);
      invariant(extremes !== undefined, 'a round ended without points');
      return midpointOf(...extremes.ends);
    },
    validity: 'hull',
    sizeSquared: diameterSquared,
    factorSquared: fraction(7n, 8n),
  },
  /**
   * The midpoint of each coordinate separately: the centre of the box around the received points. Each side of
   * the box around all points is halved, as by `midpoint` in plain agreement, and so is its diagonal. The centre
   * of a box around points may be outside their convex hull.
   */
  'coordinate-wise': {
    tolerates: 'crashes',
    nodesPerFault: () => 2,
    faultsMax: Infinity,
    snaps: false,
    next: (points) => {
      const box = boxOf(points);
      invariant(box !== undefined, 'a round ended without points');
      return midpointOf(box.low, box.high);
    },
    validity: 'box',
    sizeSquared: diagonalSquared,
    factorSquared: fraction(1n, 4n),
  },
  /**
   * `coordinate-wise` for nodes that may lie: the f lowest and the f highest values of each coordinate are
   * dropped first. Each side of the box around the honest points is halved, as by `midpoint` in async-byzantine.
   */
  'trimmed-midpoint': {
    tolerates: 'lies',
    nodesPerFault: () => 5,
    faultsMax: Infinity,
    snaps: false,
    next: (points, f) => {
      const [own = []] = points;
      return boxSides(points).map((side, i) => {
        const kept = side.slice(f, side.length - f);
        const [low = own[i] ?? ZERO, high = low] = [kept[0], kept.at(-1)];
        return midpointOf([low], [high])[0] ?? low;
      });
    },
    validity: 'box',
    sizeSquared: diagonalSquared,
    factorSquared: fraction(1n, 4n),
  },
  /**
   * Applies `mid-extremes` to safe points, one for each d + 2 of the received points, of which one may be a lie.
   *
   * Proof: all safe points are in the convex hull of honest points (by Radon's theorem). Two nodes have received
   * n - 1 points each, including their own, so they have n - 2 senders in common. Of these, n - 3 are honest and
   * sent the same point to both. With n > d + 4 these are at least d + 2 points, from which both nodes compute
   * the same safe point. That is all that the proof of `mid-extremes` needs: points within the honest diameter
   * D, and a common one. It gives sqrt(6/7) D. Moving points to a grid of step g changes the distance of two
   * points by at most g sqrt(d) <= 2 g. With g <= epsilon / 256 the result is at most sqrt(7/8) D, or epsilon.
   *
   * The condition is that of plain sending, like n > 5f with one coordinate. With reliable broadcast,
   * n > (d + 2) f would be enough. Source: Mendes, Herlihy 2013; Vaidya, Garg 2013. The derivation is ours.
   */
  'safe-area': {
    tolerates: 'lies',
    nodesPerFault: (dimension) => dimension + 4,
    faultsMax: 1,
    snaps: true,
    next: (points, f) => {
      const [own = []] = points;
      const extremes = extremesOf(f === 0 ? points : safePoints(points));
      return extremes === undefined ? own : midpointOf(...extremes.ends);
    },
    validity: 'hull',
    sizeSquared: diameterSquared,
    factorSquared: fraction(7n, 8n),
  },
} as const satisfies Readonly<Record<string, VectorRule>>;

export type VectorRuleName = keyof typeof VECTOR_RULES;

export const VECTOR_RULE_NAMES = [
  'mid-extremes',
  'coordinate-wise',
  'trimmed-midpoint',
  'safe-area',
] as const;

/**
 * The squared contraction factor for f faults. Without faults all nodes receive the same points, and one round
 * makes all points equal.
 */
export function vectorFactorSquared(rule: VectorRuleName, f: number): Rational {
  return f === 0 ? ZERO : VECTOR_RULES[rule].factorSquared;
}

/** The next point of a node with this plan, from the received points, its own first. */
export function nextPoint(
  { rule, f, epsilon }: Pick<VectorsPlan, 'rule' | 'f' | 'epsilon'>,
  points: readonly Point[],
): Point {
  const { next, snaps }: VectorRule = VECTOR_RULES[rule];
  const point = next(points, f);
  return snaps ? snapToGrid(point, gridStep(epsilon)) : point;
}

/**
 * How far each coordinate may be outside the guaranteed range at the end, because points are moved to a grid:
 * half a step per round.
 */
export function snappingMargin({
  rule,
  epsilon,
  rounds,
}: Pick<VectorsPlan, 'rule' | 'epsilon' | 'rounds'>): Rational {
  if (!VECTOR_RULES[rule].snaps) return ZERO;
  return mul(gridStep(epsilon), fraction(BigInt(rounds), 2n));
}

/** The largest power of 2 that is at most epsilon / 256. */
function gridStep(epsilon: VectorsPlan['epsilon']): Rational {
  const most = mul(exactValue('rational', epsilon), fraction(1n, 256n));
  invariant(compare(most, ZERO) > 0, 'epsilon is above 0');
  let [n, d] = [1n, 1n];
  while (n * most.d <= most.n * d) n *= 2n;
  while (n * most.d > most.n * d) d *= 2n;
  return fraction(n, d);
}

/**
 * The smallest R with size * factor^R <= epsilon, with all three squared.
 * @param sizeSquared The squared size of the inputs, as the rule measures it.
 * @param epsilon Above 0; not squared.
 * @returns undefined when R is above `maxRounds`.
 */
export function vectorRounds(
  { rule, f }: { readonly rule: VectorRuleName; readonly f: number },
  sizeSquared: Rational,
  epsilon: Rational,
  maxRounds: number,
): number | undefined {
  const factor = vectorFactorSquared(rule, f);
  const goal = mul(epsilon, epsilon);
  let reached = sizeSquared;
  for (let rounds = 0; rounds <= maxRounds; rounds++) {
    if (compare(reached, goal) <= 0) return rounds;
    reached = mul(reached, factor);
  }
  return undefined;
}
