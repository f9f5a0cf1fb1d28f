/**
 * Safe points when one of the received points may be a lie. Any d + 2 points of R^d can be divided into two
 * groups whose convex hulls intersect (Radon 1921). Whichever point is a lie, one of the groups does not contain
 * it. So a common point of the hulls lies in the convex hull of honest points: it is in the safe area.
 *
 * For more than one lie, Radon's theorem has to be replaced by Tverberg's, whose groups must be searched for.
 */
import { ONE, ZERO, compare, div, mul, sub, sum, type Rational } from '../../core/rational.ts';
import { comparePoints, type Point } from './point.ts';

/**
 * The Radon point of every d + 2 of the points, without duplicates.
 * @param points In any order.
 * @returns an empty list for fewer than d + 2 points.
 */
export function safePoints(points: readonly Point[]): readonly Point[] {
  const dimension = points[0]?.length ?? 0;
  const intersections = subsets(points.toSorted(comparePoints), dimension + 2).map(radonPoint);
  return intersections
    .toSorted(comparePoints)
    .filter((point, i, all) => i === 0 || comparePoints(point, all[i - 1] ?? []) !== 0);
}

/**
 * A point in the convex hulls of both groups of a Radon partition. O(d^3).
 * @param points Exactly d + 2. The result is the same for the same points in the same order.
 */
export function radonPoint(points: readonly Point[]): Point {
  const weights = affineDependence(points);
  const group = points.flatMap((point, j) => {
    const weight = weights[j] ?? ZERO;
    return compare(weight, ZERO) > 0 ? [{ point, weight }] : [];
  });
  const total = sum(group.map(({ weight }) => weight));
  return (points[0] ?? []).map((_, i) =>
    div(sum(group.map(({ point, weight }) => mul(weight, point[i] ?? ZERO))), total),
  );
}

/**
 * Weights, not all 0, for which both their sum and the weighted sum of the points are 0. Uses Gauss-Jordan
 * elimination.
 */
function affineDependence(points: readonly Point[]): readonly Rational[] {
  const dimension = points[0]?.length ?? 0;
  const coordinates = Array.from({ length: dimension }, (_, i) => points.map((p) => p[i] ?? ZERO));
  let rows: readonly (readonly Rational[])[] = [points.map(() => ONE), ...coordinates];
  /** The pivot row of each variable. The first variable without one is free. */
  let pivots: readonly (readonly Rational[])[] = [];
  for (let column = 0; ; column++) {
    const pivot = rows.find((row) => row[column]?.n !== 0n);
    if (pivot === undefined) {
      return points.map((_, j) =>
        j < column ? sub(ZERO, pivots[j]?.[column] ?? ZERO) : j === column ? ONE : ZERO,
      );
    }
    const unit = pivot.map((entry) => div(entry, pivot[column] ?? ONE));
    const eliminate = (row: readonly Rational[]): readonly Rational[] =>
      row.map((entry, j) => sub(entry, mul(row[column] ?? ZERO, unit[j] ?? ZERO)));
    rows = rows.filter((row) => row !== pivot).map(eliminate);
    pivots = [...pivots.map(eliminate), unit];
  }
}

/** All subsets of this size, each in the original order. */
function subsets<T>(items: readonly T[], size: number): readonly (readonly T[])[] {
  if (size === 0) return [[]];
  return items.flatMap((item, i) =>
    subsets(items.slice(i + 1), size - 1).map((rest) => [item, ...rest]),
  );
}
