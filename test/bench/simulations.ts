/**
 * Compares sweeps with equivalent SimPy programs, and measures what delays and a custom protocol cost a million nodes.
 *
 * Murmuration and SimPy use the same stop rule, and both are timed including startup. Our times also include writing
 * the report. Times are CPU times with one job, except in the wall-time rows, which use the default jobs.
 * On Debian, the SimPy scripts need `python3-simpy3` and `python3-networkx`.
 */
import { spawnSync } from 'node:child_process';
import { REPO_ROOT } from '../support/repository.ts';
import { type Work, beside, measureLab, showSeconds as show } from './baselines.ts';
import { alternate, comparison, type Benchmark } from './measure.ts';

const FOLDER = 'test/bench/simulations';
const MILLION = 'examples/million.yaml';
const PAIRS = 5;

/** Python code that runs a script and then prints the CPU time used. */
const TIMED = `import runpy, sys, time
sys.argv = sys.argv[1:]
runpy.run_path(sys.argv[0])
print(time.process_time())`;

/** Runs an experiment. The first item is its file, and the rest are passed as `--set` options. */
function lab([file = '', ...sets]: readonly string[]): ReturnType<typeof measureLab> {
  const jobs = file.includes('sweep') ? ['--jobs', '1'] : [];
  return measureLab([
    'cmd/run.js',
    '--config',
    file,
    ...jobs,
    ...sets.flatMap((set) => ['--set', set]),
  ]);
}

/** Compares a variant of an experiment with the usual one, so the two may send different numbers of messages. */
function variant(name: string, atMost: number, ours: readonly string[]): Benchmark {
  return {
    name,
    run: async () => {
      let mib = 0;
      const measured = async (): Promise<number> => {
        const usage = lab(ours);
        mib = Math.max(mib, usage.mib);
        return usage.seconds;
      };
      const pairs = await alternate(3, measured, async () => lab([MILLION]).seconds);
      return [
        comparison(name, pairs, { show, target: { atMost } }),
        { name: `${name}: peak memory`, ours: `${Math.round(mib)} MiB` },
      ];
    },
  };
}

let python: string | undefined;

function ifSimPy(name: string, run: Benchmark['run']): Benchmark {
  return {
    name,
    run: async () => {
      // Debian's packages are for the system Python, which may not be first on the PATH.
      python ??= ['python3', '/usr/bin/python3'].find(
        (program) => spawnSync(program, ['-c', 'import simpy, networkx']).status === 0,
      );
      return python === undefined ? [{ name, ours: 'skipped: needs SimPy and NetworkX' }] : run();
    },
  };
}

function simpy(work: string): Work {
  const args = ['-c', TIMED, `${FOLDER}/with_simpy.py`, ...work.split(' ')];
  const { status, stdout, stderr } = spawnSync(python ?? '', args, {
    cwd: REPO_ROOT,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(stderr);
  const [messages = NaN, seconds = NaN] = stdout.trim().split('\n').slice(-2).map(Number);
  return { messages, seconds };
}

function besideSimPy(
  what: string,
  atMost: number,
  file: string,
  work: string,
  ...sets: string[]
): Benchmark {
  const name = `SimPy: ${what}`;
  const isLarge = Number(work.split(' ')[2]) > 1000;
  const ours = [`${FOLDER}/${file}`, ...sets];
  return ifSimPy(
    name,
    beside(
      name,
      atMost,
      async () => lab(ours),
      async () => simpy(work),
      isLarge ? 3 : PAIRS,
    ).run,
  );
}

/** Compares the time that a user waits. */
function wallBesideSimPy(name: string, work: string, runs: number): Benchmark {
  const title = `SimPy: wall time, ${runs} ${name} runs`;
  const sweep = ['cmd/run.js', `${FOLDER}/sweep-${name}.yaml`, '--set', `sweep.repeat=${runs}`];
  return ifSimPy(title, async () => {
    const pairs = await alternate(
      runs > 1000 ? 3 : PAIRS,
      async () => wallSeconds(() => measureLab(sweep)),
      async () => wallSeconds(() => simpy(`${work} 50 ${runs}`)),
    );
    return [comparison(title, pairs, { show })];
  });
}

function wallSeconds(job: () => unknown): number {
  const start = performance.now();
  job();
  return (performance.now() - start) / 1000;
}

/** Each checked sweep's name, its name in the SimPy script, its runs, and the target ratio of CPU times. */
const CHECKED = [
  ['agreement', 'agree', 200, 0.9],
  ['agreement', 'agree', 2000, 0.6],
  ['average', 'average', 300, 1.5],
  ['average', 'average', 3000, 0.95],
  ['rumor', 'rumor', 1000, 2.1],
  ['rumor', 'rumor', 10_000, 1],
] as const;

export const simulations: readonly Benchmark[] = [
  ...CHECKED.map(([name, work, runs, atMost]) =>
    besideSimPy(
      `checked, ${runs} ${name} runs`,
      atMost,
      `sweep-${name}.yaml`,
      `${work} 50 ${runs}`,
      `sweep.repeat=${runs}`,
    ),
  ),
  besideSimPy(
    'checked, 1,000 nodes',
    1.4,
    'sweep-rumor.yaml',
    'rumor 1000 40',
    'nodes.count=1000',
    'gossip.topology.probability=0.02',
    'sweep.repeat=40',
  ),
  ...CHECKED.map(([name, work, runs]) => wallBesideSimPy(name, work, runs)),
  ...(
    [
      ['rumor', 1000],
      ['rumor', 10_000],
      ['average', 300],
      ['average', 3000],
    ] as const
  ).map(([work, runs]) =>
    besideSimPy(
      `sums, ${runs} ${work} runs`,
      1,
      `sweep-${work}.yaml`,
      `${work} 50 ${runs}`,
      'trace.level=sums',
      `sweep.repeat=${runs}`,
    ),
  ),
  variant('a million: delays', 3, [MILLION, 'network.delayMs={min: 10, max: 50}']),
  variant('a million: an own mode', 4.5, [`${FOLDER}/twice.yaml`, 'nodes.count=1000000']),
];
