/** Points of R^d with exact coordinates, and the geometry that agreement on them needs. */
import { rational, type ValueJson } from '../agreement/arithmetic.ts';
import {
  HALF,
  ZERO,
  add,
  compare,
  div,
  fraction,
  mul,
  sub,
  sum,
  type Rational,
} from '../../core/rational.ts';

/** The d coordinates. */
export type Point = readonly Rational[];

/** A point on the wire, in the trace and in an experiment file. */
export type PointJson = readonly ValueJson[];

/** The lowest and the highest number of coordinates in the lab. One coordinate is plain agreement. */
export const DIMENSIONS = { min: 2, max: 4 } as const;

/**
 * Parses a point from external data.
 * @returns undefined unless it has exactly d usable coordinates.
 */
export function parsePoint(json: unknown, d: number): Point | undefined {
  if (!Array.isArray(json) || json.length !== d) return undefined;
  const point = json.flatMap((coordinate: unknown) => rational.parse(coordinate) ?? []);
  return point.length === d ? point : undefined;
}

/** Parses a list, and returns only the valid points of R^d. */
export function parsePoints(jsons: readonly unknown[], d: number): readonly Point[] {
  return jsons.map((json) => parsePoint(json, d)).filter((point) => point !== undefined);
}

export function pointToJson(point: Point): PointJson {
  return point.map(rational.toJson);
}

/** Orders by the first coordinate that differs; 0 for equal points. */
export function comparePoints(a: Point, b: Point): number {
  for (const [i, coordinate] of a.entries()) {
    const order = compare(coordinate, b[i] ?? ZERO);
    if (order !== 0) return order;
  }
  return 0;
}

export function midpointOf(a: Point, b: Point): Point {
  return a.map((coordinate, i) => mul(add(coordinate, b[i] ?? ZERO), HALF));
}

/** The nearest point whose coordinates are multiples of `step`; ties are rounded up. */
export function snapToGrid(point: Point, step: Rational): Point {
  return point.map((coordinate) => {
    const { n, d } = add(div(coordinate, step), HALF);
    // Integer division rounds towards 0.
    const below = n < 0n && n % d !== 0n ? n / d - 1n : n / d;
    return mul(fraction(below), step);
  });
}

/** The square of the Euclidean distance. Roots would not be exact, and comparisons do not need them. */
export function distanceSquared(a: Point, b: Point): Rational {
  const differences = a.map((coordinate, i) => sub(coordinate, b[i] ?? ZERO));
  return sum(differences.map((side) => mul(side, side)));
}

/** The two points that are farthest apart, and the square of their distance. */
interface Extremes {
  readonly ends: readonly [Point, Point];
  readonly squared: Rational;
}

/**
 * The two points that are farthest apart. Of pairs with the same distance it returns the first in the order of
 * `comparePoints`, so that the result does not depend on the order of arrival. O(n^2 d).
 * @returns undefined for no points.
 */
export function extremesOf(points: readonly Point[]): Extremes | undefined {
  const sorted = points.toSorted(comparePoints);
  const [first] = sorted;
  if (first === undefined) return undefined;
  let best: Extremes = { ends: [first, first], squared: ZERO };
  for (const [i, a] of sorted.entries()) {
    for (const b of sorted.slice(i + 1)) {
      const squared = distanceSquared(a, b);
      if (compare(squared, best.squared) > 0) best = { ends: [a, b], squared };
    }
  }
  return best;
}

/** The square of the diameter; 0 for no points. */
export function diameterSquared(points: readonly Point[]): Rational {
  return extremesOf(points)?.squared ?? ZERO;
}

/** The corners of the smallest axis-parallel box that contains all points. */
interface Box {
  readonly low: Point;
  readonly high: Point;
}

/** The coordinates of all points, one list per axis, ascending. */
export function boxSides(points: readonly Point[]): readonly (readonly Rational[])[] {
  const [first = []] = points;
  return first.map((_, i) => points.map((point) => point[i] ?? ZERO).toSorted(compare));
}

/** @returns undefined for no points. */
export function boxOf(points: readonly Point[]): Box | undefined {
  if (points.length === 0) return undefined;
  const sides = boxSides(points);
  return {
    low: sides.map((side) => side[0] ?? ZERO),
    high: sides.map((side) => side.at(-1) ?? ZERO),
  };
}

/** The square of the diagonal of the box around the points; 0 for no points. */
export function diagonalSquared(points: readonly Point[]): Rational {
  const box = boxOf(points);
  return box === undefined ? ZERO : distanceSquared(box.low, box.high);
}
