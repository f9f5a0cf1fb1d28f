/** The rounds that the search for a worst case on points tries before it climbs, or because no climb would find them. */
import { centroidOf, type Vector } from '../../../algorithms/vectors/vector.ts';
import type { NodeId } from '../../../core/ids.ts';
import { itemAt } from '../../../core/item-at.ts';
import { pick, type Random } from '../../../core/random.ts';
import type { PointGroups } from '../../../experiment/search/climb.ts';

/** Who lies, and which two honest nodes we watch. */
export interface Cast {
  readonly honest: readonly NodeId[];
  readonly liars: readonly NodeId[];
  /** Each receiver, with the nodes whose points it gets, apart from its own. */
  readonly receivers: readonly { readonly id: NodeId; readonly senders: readonly NodeId[] }[];
}

export interface RoundCase {
  readonly cast: Cast;
  /** The honest inputs, and then the lies to each receiver. */
  readonly groups: PointGroups;
}

/** Where the honest points may be. */
export interface Space {
  readonly dimension: number;
  readonly range: readonly [low: number, high: number];
  /** See `negligibleDistance`. */
  readonly negligible: number;
}

/**
 * How far outside the honest range the first lies are. At exactly 1, a lie would tie with the far honest points, and a
 * rule that breaks ties against it would hide the case. The last one swallows any sum that includes it.
 */
const REACHES = [0, 0.3, 1 - 1e-5, 1e18];

/** A case with few parameters, in which the nodes are split between two ends. */
export interface Split {
  readonly cast: Cast;
  /** How many of the coordinates vary. */
  readonly axes: number;
  /** How many nodes are at the low end. */
  readonly lows: number;
  /** How far one low node is from the others, toward the lies. They can make a rule pick that node. */
  readonly lead: number;
  /** How far the lies are beyond the ends. Like `lead`, it's a share of `span`. */
  readonly reach: number;
  /** The distance between the ends. */
  readonly span: number;
}

/** Lists a split with each reach, across the whole range and across a tiny one. */
export function splits(space: Space, split: Omit<Split, 'reach' | 'span'>): Split[] {
  const spans = [space.range[1] - space.range[0], 2 * space.negligible];
  return spans.flatMap((span) => reachesOf(split.cast).map((reach) => ({ ...split, reach, span })));
}

function reachesOf({ liars }: Cast): readonly number[] {
  return liars.length > 0 ? REACHES : [0];
}

/** A rule that picks points is at its worst just before it would pick others, so most steps are small. */
export function changedSplit(split: Split, random: Random): Split {
  const size = 10 ** random.uniform(-3, 0);
  const [lead, reach] = [split.lead, split.reach].map((x) =>
    Math.max(0, x + size * random.uniform(-1, 1)),
  );
  const lows = split.lows + (random.chance(0.2) ? pick([-1, 1], random) : 0);
  return { ...split, lows, lead: Math.min(1, lead ?? 0), reach: reach ?? 0 };
}

/** Each coordinate splits the nodes differently, which gives the corners of a simplex or a cube. */
export function caseOf(space: Space, split: Split): RoundCase {
  const { cast, axes, lows, lead } = split;
  const shares = cast.honest.map((_, node) =>
    Array.from({ length: axes }, (__, k) => {
      const place = (node + k) % cast.honest.length;
      return place < lows ? Math.sign(place) * lead : 1;
    }),
  );
  return pulledApart(space, shares, split);
}

/** Places the honest nodes at their shares of `span`, with lies below them for one receiver and above for the other. */
function pulledApart(
  { dimension, range: [low] }: Space,
  shares: readonly Vector[],
  { cast, reach, span }: Pick<Split, 'cast' | 'reach' | 'span'>,
): RoundCase {
  const placed = (own: Vector): Vector =>
    Array.from({ length: dimension }, (_, k) => low + (own[k] ?? 0) * span);
  const lies = (share: number): Vector[] => {
    const lie = placed(itemAt(shares, 0).map(() => share));
    return cast.liars.map(() => lie);
  };
  return { cast, groups: [shares.map(placed), lies(-reach), lies(1 + reach)] };
}

/** How many coordinates get their own order of the nodes, and about how many pairs of nodes we compare for each. */
const [SCATTERED_AXES_MAX, PAIRS_PER_AXIS] = [64, 20_000];

/**
 * Puts `ends` nodes at each end of every coordinate, and the rest in the middle. Each coordinate picks other nodes, so
 * that all pairs are about equally far apart. That's the worst case of a rule that treats each coordinate by itself.
 */
export function scattered(space: Space, cast: Cast, ends: number, random: Random): RoundCase[] {
  const { length } = cast.honest;
  const profile = cast.honest.map((_, i) => (i < ends ? 0 : i < length - ends ? 1 / 2 : 1));
  const [squares, columns] = [new Float64Array(length ** 2), [] as Vector[]];
  const addTo = (sums: Float64Array, column: Vector): number => {
    let unevenness = 0;
    for (const [i, a] of column.entries())
      for (let j = 0; j < i; j++) {
        const pair = i * length + j;
        unevenness += (sums[pair] = (sums[pair] ?? 0) + (a - (column[j] ?? 0)) ** 2) ** 2;
      }
    return unevenness;
  };
  const tries = Math.min(100, Math.ceil(PAIRS_PER_AXIS / length ** 2));
  while (columns.length < Math.min(space.dimension, SCATTERED_AXES_MAX)) {
    const orders = Array.from({ length: tries }, () => random.shuffle(profile));
    const costs = orders.map((order) => addTo(squares.slice(), order));
    const best = itemAt(orders, costs.indexOf(Math.min(...costs)));
    addTo(squares, best);
    columns.push(best);
  }
  const shares = profile.map((_, node) =>
    Array.from({ length: space.dimension }, (__, k) =>
      itemAt(itemAt(columns, k % columns.length), node),
    ),
  );
  const span = space.range[1] - space.range[0];
  return reachesOf(cast).map((reach) => pulledApart(space, shares, { cast, reach, span }));
}

/**
 * Each node stands out in a coordinate of its own, and the lies stand out a little less in all of them. That's the worst
 * case of a rule that measures a point by its largest coordinate.
 */
export function spikes(space: Space, cast: Cast): RoundCase[] {
  const shares = cast.honest.map((_, node) =>
    Array.from({ length: space.dimension }, (__, k) => Number(k === node % space.dimension)),
  );
  const span = space.range[1] - space.range[0];
  return [-1e-3, -0.5].map((reach) => pulledApart(space, shares, { cast, reach, span }));
}

/** Random inputs, and lies that equal their mean except in one coordinate, which a rule may never look at. */
export function needles(space: Space, cast: Cast, count: number, random: Random): RoundCase[] {
  const { inputs, mean, far } = ordinaryPoints(space, cast, random);
  // The last coordinate is the most likely one to be overlooked.
  const axes = [mean.length - 1, ...random.shuffle([...mean.keys()].slice(0, -1))];
  return axes.slice(0, count).map((k) => ({
    cast,
    groups: [inputs, ...far.map((x) => cast.liars.map(() => mean.with(k, x)))],
  }));
}

/**
 * Lies that have `value` in one coordinate or in all of them. They come from every Byzantine node, or from only one,
 * because NaN can also upset a sort and let the other lies through.
 */
export function poisoned(space: Space, cast: Cast, value: number, random: Random): RoundCase[] {
  const { inputs, mean, far } = ordinaryPoints(space, cast, random);
  const poisons = [mean.with(0, value), mean.with(mean.length - 1, value), mean.map(() => value)];
  return poisons.flatMap((poison) =>
    [...new Set([0, cast.liars.length - 1]), 'all'].map((sender) => {
      const lies = (x: number): Vector[] =>
        cast.liars.map((_, i) => (sender === 'all' || sender === i ? poison : mean.map(() => x)));
      return { cast, groups: [inputs, ...far.map(lies)] };
    }),
  );
}

/** Returns random inputs, their mean, and a number far below and far above them. */
function ordinaryPoints(
  { dimension, range: [low, high] }: Space,
  { honest }: Cast,
  random: Random,
): { readonly inputs: readonly Vector[]; readonly mean: Vector; readonly far: readonly number[] } {
  const inputs = honest.map(() =>
    Array.from({ length: dimension }, () => random.uniform(low, high)),
  );
  const far = [-1e9, 1e9].map((times) => low + times * (high - low));
  return { inputs, mean: centroidOf(inputs), far };
}
