/** Generates floating-point edge cases: numbers that are equal, huge, tiny, or adjacent, or that cancel out. */
import { type Random, pick } from '../../../pkg/core/random.ts';

const MAX = Number.MAX_VALUE;
const MIN = Number.MIN_VALUE;

const FAMILIES: readonly ((random: Random) => () => number)[] = [
  (random) => {
    const same = pick([0, 0.1, -1 / 3, MAX, -MAX, MIN, 1e-300, 1e16 + 2], random);
    return () => same;
  },
  (random) => () => pick([MAX, -MAX, 1e308, -1e308, 0], random),
  (random) => () => pick([MIN, -MIN, 3 * MIN, 1e-310, 0], random),
  (random) => () => pick([1, 1 + Number.EPSILON, 1 - Number.EPSILON / 2], random),
  (random) => () => pick([1e16, -1e16, 1, 1, -1], random),
  (random) => () => pick([1e300, -1e300, 1e-300, 1], random),
  (random) => () => random.uniform(-1, 1) * 10 ** (random.integer(40) - 20),
];

/** Picks one family of edge cases and returns a generator for it. */
export function extremeNumbers(random: Random): () => number {
  return pick(FAMILIES, random)(random);
}
