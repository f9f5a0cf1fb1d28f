/**
 * How much a test tries. Usually it tries what finds a mistake within minutes; `npm run test:long` tries all:
 * at night, before a release, and after changes of what a test guards.
 */
import { Random } from '../../pkg/core/random.ts';
import { it, type PendingTestFunction, type TestFunction } from 'mocha';

const isLong = process.env['TEST_LONG'] !== undefined;

/** How many seeds, runs or nodes, or which. */
export function tries<T>(usual: T, long: T): T {
  return isLong ? long : usual;
}

/** Runs a scenario for so many seeds; usually for a fifth of them, and four at least. */
export function forSeeds(count: number, run: (seed: number, random: Random) => void): void {
  const seeds = tries(Math.min(count, Math.max(4, Math.ceil(count / 5))), count);
  for (let seed = 1; seed <= seeds; seed++) {
    try {
      run(seed, Random.fromSeed(seed).fork('scenario'));
    } catch (error) {
      if (error instanceof Error) error.message += ` (seed ${seed})`;
      throw error;
    }
  }
}

/** A test that takes long, and protects no more than a smaller one beside it is likely to. */
export const long: TestFunction | PendingTestFunction = isLong ? it : it.skip;
