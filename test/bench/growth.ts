/** Compares a job with a fraction of that job. Linear time gives a ratio of at most the factor between them. */
import { measure, measureLab, showSeconds as show } from './baselines.ts';
import { alternate, comparison, type Benchmark } from './measure.ts';

function grown(
  what: string,
  [size, factor]: readonly [number, number],
  secondsFor: (size: number) => number,
): Benchmark {
  const name = `growth: ${factor * size} ${what}, against ${size}`;
  return {
    name,
    run: async () => {
      const pairs = await alternate(
        3,
        async () => secondsFor(factor * size),
        async () => secondsFor(size),
      );
      return [comparison(name, pairs, { show, target: { atMost: factor } })];
    },
  };
}

const script = (job: string) => (size: number) =>
  measure(['test/bench/growth/run.mjs', job, String(size)]).seconds;

const experiment =
  (file: string, setting: string, ...sets: string[]) =>
  (size: number) => {
    const options = [`${setting}=${size}`, ...sets].flatMap((set) => ['--set', set]);
    return measureLab(['cmd/run.js', file, '--engine', 'sim', ...options]).seconds;
  };

const RAFT = 'examples/protocol/raft.yaml';
const tree = (...sets: string[]) =>
  experiment('test/bench/growth/tree.yaml', 'protocol.settings.height', ...sets);

export const growth: readonly Benchmark[] = [
  grown('messages in one step', [10_000, 4], script('step')),
  grown('injected faults', [1000, 4], script('inject')),
  grown('ms of Raft', [6000, 10], experiment(RAFT, 'protocol.load.forMs', 'master.runMs=200000')),
  grown('blocks with IDs', [400, 10], tree('protocol.settings.byId=true')),
  grown('blocks with pointers', [40, 10], tree()),
];
