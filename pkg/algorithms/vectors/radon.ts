/**
 * Finds safe points when at most one of the received points is Byzantine. Any d + 2 points in R^d can be split into two
 * groups whose convex hulls intersect (Radon 1921). Whichever point is Byzantine, one of the groups doesn't contain it.
 * So any point in both hulls is in the convex hull of the honest points, which puts it in the safe area.
 *
 * Tolerating more than one Byzantine point would require Tverberg's theorem, and a search to find its partition.
 */
import { ONE, ZERO, compare, div, mul, sub, sum, type Rational } from '../../core/rational.ts';
import { comparePoints, type Point } from './point.ts';

/**
 * Returns the distinct Radon points of all subsets of d + 2 points, or an empty list if there are too few points.
 * @param points The points, in any order.
 */
export function safePoints(points: readonly Point[]): readonly Point[] {
  const dimension = points[0]?.length ?? 0;
  const intersections = subsets(points.toSorted(comparePoints), dimension + 2).map(radonPoint);
  return intersections
    .toSorted(comparePoints)
    .filter((point, i, all) => i === 0 || comparePoints(point, all[i - 1] ?? []) !== 0);
}

/**
 * Returns a point that's in the convex hulls of both groups of a Radon partition. O(d^3).
 * @param points Exactly d + 2 points. The same points in the same order always give the same result.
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

/** Uses Gauss-Jordan elimination to find weights, not all 0, that sum to 0 and give a weighted sum of 0. */
function affineDependence(points: readonly Point[]): readonly Rational[] {
  const dimension = points[0]?.length ?? 0;
  const coordinates = Array.from({ length: dimension }, (_, i) => points.map((p) => p[i] ?? ZERO));
  let rows: readonly (readonly Rational[])[] = [points.map(() => ONE), ...coordinates];
  /** The pivot row of each variable. The first variable without a pivot row is a free variable. */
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

/** Returns all subsets of the given size, preserving the order of the items. */
function subsets<T>(items: readonly T[], size: number): readonly (readonly T[])[] {
  if (size === 0) return [[]];
  return items.flatMap((item, i) =>
    subsets(items.slice(i + 1), size - 1).map((rest) => [item, ...rest]),
  );
}
