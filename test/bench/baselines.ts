/**
 * Compares simulation testing and large simulations with minimal programs that do the same runs without a trace,
 * checks, or a report.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPO_ROOT } from '../support/repository.ts';
import { alternate, comparison, type Benchmark } from './measure.ts';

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

export function measureLab(args: readonly string[]): Usage {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-bench-'));
  try {
    return measure([...args, '--seed', '1', '--quiet', '--out', join(folder, 'run')]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Builds a benchmark that compares `ours` with the baseline, `bare`. Both return CPU time in seconds, and the results
 * are displayed in `unit`.
 */
function beside(
  name: string,
  unit: string,
  atMost: number,
  ours: () => Omit<Usage, 'stdout'>,
  bare: () => number,
): Benchmark {
  const show = (seconds: number) =>
    `${(unit === 'ms' ? 1000 * seconds : seconds).toPrecision(3)} ${unit}`;
  return {
    name,
    run: async () => {
      let mib = 0;
      const lab = async () => {
        const usage = ours();
        mib = Math.max(mib, usage.mib);
        return usage.seconds;
      };
      const pairs = await alternate(PAIRS, lab, async () => bare());
      return [
        comparison(name, pairs, { show, target: { atMost } }),
        { name: `${name}: peak memory`, ours: `${Math.round(mib)} MiB` },
      ];
    },
  };
}

function search(protocol: string, seeds: number, atMost: number): Benchmark {
  const command = [
    'cmd/sim.js',
    '--config',
    `examples/protocol/${protocol}.yaml`,
    '--jobs',
    '1',
    '--runs',
  ];
  const ours = () => {
    const [start, whole] = [measureLab([...command, '1']), measureLab([...command, `${seeds}`])];
    return { seconds: (whole.seconds - start.seconds) / (seeds - 1), mib: whole.mib };
  };
  const bare = () =>
    JSON.parse(measure(['test/bench/bare-search.mjs', protocol, `${seeds}`]).stdout).coldMsPerSeed /
    1000;
  return beside(`baseline: a seed of ${protocol}`, 'ms', atMost, ours, bare);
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
  const baseline = () => measure(['test/bench/bare-large.mjs', ...bare.split(' ')]).seconds;
  return beside(`baseline: ${name}`, 's', atMost, () => measureLab(command), baseline);
}

export const baselines: readonly Benchmark[] = [
  search('raft', 200, 8),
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
