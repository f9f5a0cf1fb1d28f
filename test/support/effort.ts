/**
 * Controls how thorough tests are. By default, they try enough cases to find a bug within minutes. `npm run test:long`
 * tries every case, and is meant to run nightly, before a release, and after changes to the code that a test covers.
 */
import { Random } from '../../pkg/core/random.ts';
import { it, type PendingTestFunction, type TestFunction } from 'mocha';

const isLong = process.env['TEST_LONG'] !== undefined;

/**
 * Chooses between the default and the `test:long` value of a parameter, such as the number of seeds, runs, or nodes.
 */
export function quickOrLong<T>(usual: T, long: T): T {
  return isLong ? long : usual;
}

/**
 * Runs a scenario once per seed. It uses `count` seeds under `test:long`, and otherwise a fifth as many (but at least
 * four, if `count` allows).
 */
export function forSeeds(count: number, run: (seed: number, random: Random) => void): void {
  const seeds = quickOrLong(Math.min(count, Math.max(4, Math.ceil(count / 5))), count);
  for (let seed = 1; seed <= seeds; seed++) {
    try {
      run(seed, Random.fromSeed(seed).fork('scenario'));
    } catch (error) {
      if (error instanceof Error) error.message += ` (seed ${seed})`;
      throw error;
    }
  }
}

/**
 * Declares a test that runs only under `test:long`. Use it for slow tests that add little coverage beyond a smaller
 * test.
 */
export const long: TestFunction | PendingTestFunction = isLong ? it : it.skip;

/** Declares the test for a table's row. Only every nth row runs by default, and the rest run under `test:long`. */
export function everyNth(n: number, row: number): TestFunction | PendingTestFunction {
  return row % n === 0 ? it : long;
}

/** Declares the test for a table's row. A costly row runs only under `test:long`, so a cheaper row must cover it. */
export function longIf(isCostly: boolean): TestFunction | PendingTestFunction {
  return isCostly ? long : it;
}
