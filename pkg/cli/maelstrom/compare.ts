/**
 * `maelstrom compare`: runs the challenge 3 solution in four environments and prints the results in one table. Two use
 * the Maelstrom runner, with real processes (`stdio`) or in virtual time (`virtual`). The other two run a broadcast
 * experiment over TCP (`tcp`) or in the simulator (`sim`). All use the same program and count messages the same way.
 */
import { GLOMERS } from '../../maelstrom/glomers/registry.ts';
import { runVirtual, SILENT_OBSERVER } from '../../maelstrom/virtual-nodes.ts';
import { checkTest } from '../../maelstrom/workbench/results.ts';
import { runTest } from '../../maelstrom/workbench/run.ts';
import type { TestSettings } from '../../maelstrom/workbench/settings.ts';
import type { CheckResult } from '../../maelstrom/workbench/verdict.ts';
import { broadcastWorkload } from '../../maelstrom/workbench/workloads/basic.ts';
import { packageFile } from '../../runtime/files.ts';
import { listenForInterrupt } from '../shell/command.ts';
import { EXIT } from '../shell/exit-codes.ts';
import { isHelpOrVersion } from '../options/parser.ts';
import { plainTable } from '../view/table.ts';
import { parseOptions, TEST_OPTIONS } from './options.ts';
import { parseTestSettings, parseChoice } from './settings.ts';
import { invariant } from '../../core/errors.ts';
import { loadConfig } from '../../config/load.ts';
import { engineFor } from '../../lab/engine-for.ts';
import { runExperiment } from '../../lab/run.ts';
import { jsonObjectOf } from '../../maelstrom/workbench/checkers/values.ts';
import type { BigJson } from '../../maelstrom/json.ts';
import { withTemporaryFolder } from '../../lab/folder/temporary-folder.ts';

const WORLDS = ['stdio', 'virtual', 'tcp', 'sim'] as const;
type World = (typeof WORLDS)[number];

const USAGE = `$0 [--variants direct,batched] [--worlds ${WORLDS.join(',')}]

Run the built-in solution to challenge 3 in several environments and compare the results.`;

const OPTIONS = {
  'node-count': { ...TEST_OPTIONS['node-count'], default: 25 },
  'time-limit': { ...TEST_OPTIONS['time-limit'], default: 20 },
  rate: { ...TEST_OPTIONS.rate, default: 100 },
  latency: { ...TEST_OPTIONS.latency, default: 100 },
  seed: { ...TEST_OPTIONS.seed, default: 1, describe: 'Set the random seed' },
  variants: {
    type: 'string',
    default: 'direct,batched',
    describe: 'Compare these variants of cmd/glomers/broadcast.js (comma-separated)',
  },
  worlds: {
    type: 'string',
    default: WORLDS.join(','),
    describe:
      'Compare these environments (comma-separated): stdio (pipes), virtual (virtual time), tcp, or sim (the simulator)',
  },
} as const;

/** The options that `compare` shares with `test`. */
const FORWARDED_OPTIONS = ['node-count', 'time-limit', 'rate', 'latency', 'seed'] as const;

interface Measurements {
  readonly messagesPerOp: number;
  readonly medianMs: number;
  readonly maxMs: number;
  readonly lost: number;
}

interface Comparison {
  readonly settings: TestSettings;
  readonly variant: string;
  readonly signal: AbortSignal;
}

/** Takes the arguments after `compare` and returns the exit code. The command fails if any value was lost. */
export async function compareCommand(argv: readonly string[], script: string): Promise<number> {
  const args = await parseOptions(argv, script, { spec: OPTIONS, usage: USAGE });
  if (isHelpOrVersion(args)) return EXIT.pass;
  const worlds = args.worlds.split(',').map((name) => parseChoice('worlds', name, WORLDS));
  const known = [...(GLOMERS.get('broadcast')?.keys() ?? [])];
  const variants = args.variants.split(',').map((name) => parseChoice('variants', name, known));
  const forwarded = FORWARDED_OPTIONS.flatMap((name) => [`--${name}`, String(args[name])]);
  const { settings } = await parseTestSettings(['-w', 'broadcast', ...forwarded], script);
  const { signal, dispose } = listenForInterrupt();
  const table = plainTable([
    'Variant',
    'Environment',
    'Messages/op',
    'Median (ms)',
    'Max (ms)',
    'Lost',
  ]);
  let lost = 0;
  try {
    for (const variant of variants) {
      for (const world of worlds) {
        if (signal.aborted) break;
        process.stdout.write(`Running ${variant} (${world})\n`);
        const figures = await MEASURE_BY_WORLD[world]({ settings, variant, signal });
        lost += figures.lost;
        const { messagesPerOp, medianMs, maxMs } = figures;
        table.push([variant, world, messagesPerOp.toFixed(3), medianMs, maxMs, figures.lost]);
      }
    }
  } finally {
    dispose();
  }
  process.stdout.write(`${table.toString()}\n`);
  if (signal.aborted) return EXIT.unknown;
  return lost === 0 ? EXIT.pass : EXIT.fail;
}

const MEASURE_BY_WORLD: Readonly<Record<World, (comparison: Comparison) => Promise<Measurements>>> =
  {
    stdio: measureProcesses,
    virtual: ({ settings, variant }) => {
      const program = GLOMERS.get('broadcast')?.get(variant) ?? (() => {});
      const { session } = runVirtual(program, settings, broadcastWorkload);
      return Promise.resolve(measurementsOf(checkTest(session, settings, broadcastWorkload)));
    },
    tcp: (comparison) => measureExperiment('tcp', comparison),
    sim: (comparison) => measureExperiment('sim', comparison),
  };

const ignore = (): void => {};

async function measureProcesses({ settings, variant, signal }: Comparison): Promise<Measurements> {
  const { results } = await withTemporaryFolder((logs) =>
    runTest({
      settings,
      workload: broadcastWorkload,
      bin: packageFile('#cmd/glomers/broadcast.js'),
      args: ['--variant', variant],
      logs,
      observer: SILENT_OBSERVER,
      onDiagnosticLine: ignore,
      onSession: ignore,
      signal,
    }),
  );
  return measurementsOf(results);
}

/**
 * Runs a broadcast experiment just to collect its metrics, with no run folder or progress output.
 * @throws {ConfigError} if the options don't describe a valid experiment.
 */
async function measureExperiment(
  engine: 'tcp' | 'sim',
  { settings, variant, signal }: Comparison,
): Promise<Measurements> {
  const { nodes, rate, timeLimitMs: loadMs, latency, seed } = settings;
  const text = JSON.stringify({
    experiment: 'broadcast',
    engine,
    nodes: { count: nodes.length },
    broadcast: { variant, rate, loadMs },
    network: { delayMs: latency.mean },
    master: { joinMs: 120_000, runMs: loadMs + 60_000 },
  });
  const config = loadConfig({ file: 'broadcast', text });
  const { result } = await withTemporaryFolder(async (logs) =>
    runExperiment({
      config,
      seed,
      engine: await engineFor(config, logs),
      observe: ignore,
      signal,
      log: ignore,
    }),
  );
  invariant(result.experiment === 'broadcast', 'Expected a broadcast result');
  const { messagesPerOp, stableLatencies, lost, neverRead } = result.measures;
  return {
    messagesPerOp,
    medianMs: stableLatencies['0.5'] ?? NaN,
    maxMs: stableLatencies['1'] ?? NaN,
    lost: lost + neverRead,
  };
}

function measurementsOf({ net, workload }: CheckResult): Measurements {
  const latencies = jsonObjectOf(workload)['stable-latencies'];
  return {
    messagesPerOp: numberOf(jsonObjectOf(net)['servers'], 'msgs-per-op'),
    medianMs: numberOf(latencies, '0.5'),
    maxMs: numberOf(latencies, '1'),
    lost: numberOf(workload, 'lost-count') + numberOf(workload, 'never-read-count'),
  };
}

function numberOf(object: BigJson | undefined, key: string): number {
  const found = jsonObjectOf(object)[key];
  return typeof found === 'number' ? found : NaN;
}
