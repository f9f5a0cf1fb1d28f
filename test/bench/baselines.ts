/**
 * Compares simulation testing and large simulations with minimal programs that do the same runs without a trace,
 * checks, or a report.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sum } from 'd3-array';
import { loadConfig } from '../../pkg/config/load.ts';
import { runnerOn } from '../../pkg/lab/search/trial.ts';
import { simEngine } from '../../pkg/lab/sim/simulate.ts';
import { readResult } from '../support/processes/lab-process.ts';
import { REPO_ROOT } from '../support/repository.ts';
import { alternate, assertSameWork, comparison, type Benchmark } from './measure.ts';

const PAIRS = 3;

/** Makes a process write its resource usage, across all threads, to file descriptor 3 on exit. */
const REPORTER = `data:text/javascript,import fs from 'node:fs';
  process.on('exit', () => fs.writeSync(3, JSON.stringify(process.resourceUsage())));`;

interface Usage {
  /** The CPU time. */
  readonly seconds: number;
  readonly mib: number;
  readonly stdout: string;
}

export function measure(args: readonly string[]): Usage {
  const { output, status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--import', REPORTER, ...args],
    {
      cwd: REPO_ROOT,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    },
  );
  // Exit code 2 is allowed because a short search can be inconclusive.
  if (status !== 0 && status !== 2) throw new Error(`${args.join(' ')}: ${stdout}${stderr}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(output[3] ?? '');
  return { seconds: (userCPUTime + systemCPUTime) / 1e6, mib: maxRSS / 1024, stdout };
}

/** A measurement, and how many messages it covers. */
export interface Work {
  readonly seconds: number;
  readonly messages: number;
}

/** Runs an experiment, a sweep, or a search. A search doesn't count its messages. */
export function measureLab(args: readonly string[]): Usage & Work {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-bench-'));
  const out = join(folder, 'run');
  const lines = (name: string) =>
    existsSync(join(out, name)) ? readFileSync(join(out, name), 'utf8').trim().split('\n') : [];
  try {
    const usage = measure([...args, '--seed', '1', '--quiet', '--out', out]);
    const [header = '', ...rows] = lines('runs.csv');
    const column = header.split(',').indexOf('sent');
    const messages = existsSync(join(out, 'result.json'))
      ? readResult(out).traffic.sent
      : sum(rows, (row) => Number(row.split(',')[column]));
    return { ...usage, messages };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Compares the CPU times of `ours` and a baseline, and checks that both handled as many messages. */
export function beside(
  name: string,
  atMost: number,
  ours: () => Promise<Work & { readonly mib: number }>,
  rival: () => Promise<Work>,
  count = PAIRS,
): Benchmark {
  return {
    name,
    run: async () => {
      let [mib, messages, rivalMessages] = [0, 0, 0];
      const pairs = await alternate(
        count,
        async () => {
          const work = await ours();
          [mib, messages] = [Math.max(mib, work.mib), work.messages];
          return work.seconds;
        },
        async () => {
          const work = await rival();
          rivalMessages = work.messages;
          return work.seconds;
        },
      );
      assertSameWork('messages', messages, rivalMessages);
      return [
        comparison(name, pairs, { show: showSeconds, target: { atMost } }),
        { name: `${name}: peak memory`, ours: `${Math.round(mib)} MiB` },
      ];
    },
  };
}

export const showSeconds = (seconds: number): string =>
  seconds < 0.1 ? `${(1000 * seconds).toPrecision(3)} ms` : `${seconds.toPrecision(3)} s`;

/** Simulates the seeds without timing them, to learn when each run ends and how many messages the nodes handle. */
async function rehearse(file: string, seeds: number) {
  const config = loadConfig({ file: join(REPO_ROOT, file), overrides: { engine: 'sim' } });
  let messages = 0;
  const run = runnerOn(
    simEngine({
      fast: true,
      watch: ({ event, take }) => {
        if (event.kind === 'message') messages += 1;
        return take();
      },
    }),
  );
  const ends = [];
  for (let seed = 1; seed <= seeds; seed++) ends.push((await run(config, seed)).outcome.runMs);
  return { ends, messages };
}

function search(what: string, file: string, seeds: number, atMost: number): Benchmark {
  const command = ['cmd/sim.js', file, '--jobs', '1', '--runs'];
  let rehearsal: ReturnType<typeof rehearse> | undefined;
  const ours = async () => {
    const { messages } = await (rehearsal ??= rehearse(file, seeds));
    const [start, whole] = [measureLab([...command, '1']), measureLab([...command, `${seeds}`])];
    return { seconds: (whole.seconds - start.seconds) / (seeds - 1), mib: whole.mib, messages };
  };
  const bare = async (): Promise<Work> => {
    const { ends } = await (rehearsal ??= rehearse(file, seeds));
    return JSON.parse(measure(['test/bench/bare-search.mjs', file, ends.join()]).stdout);
  };
  return beside(`baseline: a seed of ${what}`, atMost, ours, bare);
}

function large(
  name: string,
  atMost: number,
  bare: string,
  config: string,
  sets: readonly string[],
): Benchmark {
  const command = [
    'cmd/run.js',
    '--engine',
    'sim',
    '--config',
    config,
    ...sets.flatMap((set) => ['--set', set]),
  ];
  const baseline = async () => {
    const { seconds, stdout } = measure(['test/bench/bare-large.mjs', ...bare.split(' ')]);
    return { seconds, messages: JSON.parse(stdout).sent };
  };
  return beside(`baseline: ${name}`, atMost, async () => measureLab(command), baseline);
}

export const baselines: readonly Benchmark[] = [
  search('Raft', 'examples/protocol/raft.yaml', 200, 6),
  search('PBFT', 'examples/protocol/pbft.yaml', 200, 3),
  search('a large state', 'test/bench/simulations/ledger.yaml', 60, 6),
  large('agreement, 500 nodes', 40, 'agreement 500 1', 'config.yaml', [
    'nodes.count=500',
    'faults={}',
    'nodes.inputs={uniform: {min: 0, max: 1}}',
    'agreement.stop=rounds',
    'agreement.epsilon=0.01',
  ]),
  large('a rumor, 100,000 nodes', 30, 'graph 100000', 'examples/rumor-on-graphs.yaml', [
    'sweep=null',
    'nodes.count=100000',
    'gossip.topology={kind: erdos-renyi, probability: 0.00008}',
  ]),
];
