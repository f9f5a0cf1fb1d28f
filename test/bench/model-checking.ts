/**
 * Compares the model checker with Spin on the same two-phase commit protocol. Times exclude starting Node.js and
 * compiling Spin's verifier. For our checker, memory is the peak usage minus that of a run that stops after one state.
 * For Spin, it's the total that Spin reports.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPO_ROOT } from '../support/repository.ts';
import { measure } from './baselines.ts';
import { alternate, comparison, type Benchmark, type Row } from './measure.ts';

const NODES = 8;
const PAIRS = 3;

interface Figures {
  readonly states: number;
  readonly seconds: number;
  readonly bytes: number;
}

/** Runs the model checker, and subtracts the time and peak memory of a run that stops after one state. */
function explore(file: string, ...sets: string[]): Figures {
  const args = [
    'cmd/murmuration.js',
    'explore',
    '--json',
    '--config',
    file,
    ...sets.flatMap((set) => ['--set', set]),
  ];
  const [empty, full] = [measure([...args, '--states', '1']), measure(args)];
  const { states, verdict } = JSON.parse(full.stdout);
  // Each checker has its own reductions, so equal work means that both finish, and not that they store as many states.
  if (verdict !== 'pass') throw new Error(`The check of ${file} didn't finish`);
  return { states, seconds: full.seconds - empty.seconds, bytes: (full.mib - empty.mib) * 2 ** 20 };
}

/**
 * Builds Spin's verifier with partial-order reduction enabled.
 * @returns a function that runs it, or undefined if Spin or a C compiler is missing.
 */
function spinIn(folder: string): (() => Figures) | undefined {
  const call = (file: string, ...args: string[]) =>
    spawnSync(file, args, { cwd: folder, encoding: 'utf8' });
  copyFileSync(join(REPO_ROOT, 'test/bench/two-phase.pml'), join(folder, 'two-phase.pml'));
  // Without -o2, Spin would leave `heard` out of the state, because the model never reads it.
  if (call('spin', '-o2', `-DN=${NODES}`, '-a', 'two-phase.pml').status !== 0) return undefined;
  if (call('cc', '-O2', '-DSAFETY', '-o', 'pan', 'pan.c').status !== 0) return undefined;
  return () => {
    const start = performance.now();
    const { stdout } = call('./pan', '-w22');
    const seconds = (performance.now() - start) / 1000;
    if (!stdout.includes('errors: 0') || /not completed|depth too small/.test(stdout))
      throw new Error(stdout);
    const read = (pattern: RegExp): number => Number(pattern.exec(stdout)?.[1]);
    return {
      states: read(/(\S+) states, stored/),
      seconds,
      bytes: read(/(\S+)\s+total actual memory usage/) * 2 ** 20,
    };
  };
}

const QUANTITIES: Readonly<Record<string, (figures: Figures) => number>> = {
  states: ({ states }) => states,
  ms: ({ seconds }) => 1000 * seconds,
  MiB: ({ bytes }) => bytes / 2 ** 20,
};

const show = (value: number): string => Math.round(value).toLocaleString('en');

const rowsOf = (name: string, figures: Figures, rival?: string): Row[] =>
  Object.entries(QUANTITIES).map(([what, of]) => ({
    name: `${name}: ${what}`,
    ours: show(of(figures)),
    ...(rival && { rival }),
  }));

async function twoPhaseRows(folder: string): Promise<readonly Row[]> {
  const name = `model checking, two-phase commit of ${NODES}`;
  const lab = (): Figures =>
    explore('examples/model-checking/two-phase.yaml', `nodes.count=${NODES}`);
  const spin = spinIn(folder);
  if (spin === undefined) return rowsOf(name, lab(), 'skipped');
  const all: Figures[] = [];
  const runs = await alternate(
    PAIRS,
    async () => all.push(lab()) - 1,
    async () => all.push(spin()) - 1,
  );
  return Object.entries(QUANTITIES).map(([what, of]) => {
    const pairs = runs.map(({ ours, rival }) => ({ ours: of(all[ours]!), rival: of(all[rival]!) }));
    return comparison(`${name}: ${what}`, pairs, { show });
  });
}

export const modelChecking: Benchmark = {
  name: 'model checking',
  async run() {
    const folder = mkdtempSync(join(tmpdir(), 'murmuration-bench-'));
    try {
      const paxos = explore('examples/model-checking/paxos.yaml', 'nodes.count=6');
      const agreement = explore('test/bench/simulations/explore-agreement.yaml');
      return [
        ...(await twoPhaseRows(folder)),
        ...rowsOf('model checking, Paxos with 3 clients', paxos),
        ...rowsOf('model checking, agreement with 4 nodes and 2 rounds', agreement),
      ];
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
};
