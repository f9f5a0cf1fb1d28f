/**
 * Compares the CPU time of a screened seed with that of an ordinary one. Each way has its own worker, and both get the
 * jobs that `sim` would send. They take turns after a warm-up, so that a change in the machine's speed affects both.
 */
import { basename } from 'node:path';
import { loadConfig } from '../../pkg/config/load.ts';
import { WorkerPool } from '../../pkg/lab/search/pool.ts';
import { allowV8Flags } from '../../pkg/lab/search/pretenuring.ts';
import { measureLab } from './baselines.ts';
import { alternate, comparison, type Benchmark } from './measure.ts';

const LEASE = 'examples/protocol/leader-lease.yaml';
const PAIRS = 9;
const WARM_UP_PAIRS = 4;
const JOB = { swarm: false, fast: false, measured: false, untilFailure: false, lean: true };

const show = (ms: number) => `${ms.toPrecision(3)} ms`;

/** @param scale Multiplies the number of jobs in a turn, so that each turn takes a few seconds. */
function speed(file: string, scale: number): Benchmark {
  const name = `screening: a seed of ${basename(file)}`;
  const run = async () => {
    allowV8Flags();
    const config = loadConfig({ file, overrides: { engine: 'sim' } });
    const [screener, runner] = [new WorkerPool(1), new WorkerPool(1)];
    let seed = 0;
    async function msPerSeed(pool: WorkerPool, screens: boolean) {
      const [jobs, length] = screens ? [scale, 250] : [4 * scale, 20];
      const start = process.cpuUsage();
      for (let job = 0; job < jobs; job++)
        await pool.run({ ...JOB, config, screens, seeds: Array.from({ length }, () => ++seed) });
      const { user, system } = process.cpuUsage(start);
      return (user + system) / 1000 / (jobs * length);
    }
    const turns = (pairs: number) =>
      alternate(
        pairs,
        () => msPerSeed(screener, true),
        () => msPerSeed(runner, false),
      );
    try {
      // In a search, screening always follows some ordinary runs.
      await msPerSeed(screener, false);
      await turns(WARM_UP_PAIRS);
      return [comparison(name, await turns(PAIRS), { show, target: { atMost: 0.33 } })];
    } finally {
      await Promise.all([screener.close(), runner.close()]);
    }
  };
  return { name, run };
}

const memory: Benchmark = {
  name: 'screening: peak memory',
  run: async () =>
    [2000, 20_000].map((seeds) => {
      const { mib } = measureLab(
        `cmd/sim.js ${LEASE} --jobs 1 --runs 100 --screen ${seeds}`.split(' '),
      );
      return { name: `screening: peak memory, ${seeds} seeds`, ours: `${Math.round(mib)} MiB` };
    }),
};

export const screening: readonly Benchmark[] = [
  speed('examples/protocol/raft.yaml', 1),
  speed('test/fixtures/screen/views.yaml', 3),
  speed(LEASE, 3),
  memory,
];
