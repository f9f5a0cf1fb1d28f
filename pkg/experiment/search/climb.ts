/** The hill climb that looks for a worst case, and its moves in a rule's round. A number is a point with one coordinate. */
import { type Random, pick } from '../../core/random.ts';
import { distanceOf, isSameVector, type Vector } from '../../algorithms/vectors/vector.ts';
import { itemAt } from '../../core/item-at.ts';

/**
 * Takes each step that doesn't lose height, so it also wanders across plateaus, and stops at `summit`. It yields where
 * it is, and is sent the case to try next, so that the caller can wait for a case's height.
 */
export function* climbing<Case>(
  start: Case,
  steps: number,
  heightOf: (at: Case) => number,
  summit = Infinity,
): Generator<Case, Case, Case> {
  let current = start;
  for (let step = 0; step < steps && heightOf(current) < summit; step++) {
    const candidate = yield current;
    if (heightOf(candidate) >= heightOf(current)) current = candidate;
  }
  return current;
}

/** Runs `climbing` to its end. */
export function climb<Case>(
  start: Case,
  steps: number,
  next: (from: Case) => Case,
  heightOf: (at: Case) => number,
  summit?: number,
): Case {
  const walk = climbing(start, steps, heightOf, summit);
  let at = walk.next();
  while (at.done !== true) at = walk.next(next(at.value));
  return at.value;
}

/** A round's points, in groups. The first group has the honest inputs, and each other one has the lies to one node. */
export type PointGroups = readonly (readonly Vector[])[];

export interface Terrain {
  /** The honest coordinates stay within this range, because a correct rule may be written for only that. */
  readonly range: readonly [low: number, high: number];
  /** How many coordinates can move. */
  readonly axes: number;
}

/** Moves one point, and usually the equal ones in its group. */
export function withMovedPoint(
  groups: PointGroups,
  { range: [low, high], axes }: Terrain,
  random: Random,
): PointGroups {
  const places = groups.flatMap((points, group) =>
    points.map((point, index) => ({ point, group, index })),
  );
  const [{ point: from, group, index }, axis] = [pick(places, random), random.integer(axes)];
  const others = groups.flat().filter((point) => !isSameVector(point, from));
  const other = others.length > 0 ? pick(others, random) : from;
  const size = Math.max(...itemAt(groups, 0).map((point) => distanceOf(point, from)));
  const step = pick([-1, 1], random) * 10 ** random.uniform(-1.5, 0.3);
  const moves = [
    () => other,
    () => from.with(axis, itemAt(other, axis)),
    () => from.map((x, k) => x + step * (itemAt(other, k) - x)),
    () => from.with(axis, itemAt(from, axis) + step * size),
    () => from.map((x, k) => (k < axes ? x + step * size * random.uniform(-0.5, 0.5) : x)),
  ];
  const [least, most] = group === 0 ? [low, high] : [-LIE_MAX, LIE_MAX];
  const to = pick(moves, random)().map((x) => Math.min(most, Math.max(least, x)));
  const isTogether = random.chance(0.75);
  return groups.with(
    group,
    itemAt(groups, group).map((point, i) =>
      i === index || (isTogether && isSameVector(point, from)) ? to : point,
    ),
  );
}

/** Keeps a lie's square finite. The `malformed` strategy tests overflow. */
const LIE_MAX = 1e150;
