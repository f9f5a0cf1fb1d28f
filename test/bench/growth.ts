/** Compares a job with a quarter of that job. Linear time gives a ratio of at most 4, and quadratic time up to 16. */
import { measure } from './baselines.ts';
import { alternate, comparison, type Benchmark } from './measure.ts';

const show = (seconds: number): string => `${seconds.toPrecision(3)} s`;

function fourfold(what: string, job: string, size: number): Benchmark {
  const name = `growth: ${4 * size} ${what}, against ${size}`;
  const seconds = (count: number) => async () =>
    measure(['test/bench/growth/run.mjs', job, String(count)]).seconds;
  return {
    name,
    run: async () => {
      const pairs = await alternate(3, seconds(4 * size), seconds(size));
      return [comparison(name, pairs, { show, target: { atMost: 4 } })];
    },
  };
}

export const growth: readonly Benchmark[] = [
  fourfold('messages in one step', 'step', 10_000),
  fourfold('injected faults', 'inject', 1000),
];
