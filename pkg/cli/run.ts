/** `run`: launches the master and the nodes of an experiment, shows the run and its verdict. */
import { errorText } from '../core/errors.ts';
import { launchFor } from '../lab/launch/other-hosts.ts';
import { engineFor } from '../lab/engine-for.ts';
import { assertPlannable, drawSeed } from '../lab/run.ts';
import { RunFolder } from '../lab/run-folder.ts';
import type { LaunchPrefix } from '../runtime/hosts/launch.ts';
import { demandTcp, demandNoSignals } from './manual-start.ts';
import { UsageError, defineCommand } from './command.ts';
import { catalogueText, withListOption } from './list.ts';
import { isHelpOrVersion, createParser } from './parser.ts';
import { runAndReport } from './run-and-report.ts';
import {
  loadExperiment,
  withExperimentOptions,
  withOutputOptions,
  warnIfUnencrypted,
  type ExperimentArguments,
} from './experiment-options.ts';
import { rejectShardOptions, withShardOptions } from './shard-options.ts';
import { EXIT } from './exit-codes.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';
import { flagOption, stringOption } from './option-types.ts';

/** Examples go in the epilogue, one command per line: yargs would wrap a command to fit beside its explanation. */
const EXAMPLES = `Examples:
  Repeat the inputs and faults of a run:
    $0 --config config.yaml --seed 7
  Change one setting:
    $0 --config config.yaml --set agreement.rule=mean
  List what \`faults\` can name (as JSON with --json):
    $0 --list adversaries`;

export const main = defineCommand('run', async (argv, script) => {
  const args = await withListOption(
    withShardOptions(withOutputOptions(withExperimentOptions(createParser(argv, script)))),
  )
    .options({
      ui: flagOption('Follow the run in a browser, and disturb it from there'),
      launch: stringOption(
        "Command that starts a program on another machine: 'ssh {host}' (docs/several-machines.md)",
      ),
      'print-scripts': stringOption(
        'Run nothing; write one launch script per process into this folder',
      ),
    })
    .usage(
      '$0 --config config.yaml\n\nRuns an experiment and checks whether the outcome is what ' +
        'theory guarantees.',
    )
    .epilogue(EXAMPLES)
    .parseAsync();
  if (isHelpOrVersion(args)) return EXIT.pass;
  if (args.list !== undefined) {
    process.stdout.write(catalogueText(args.list, args.json));
    return EXIT.pass;
  }
  const config = loadExperiment(args);
  const { printScripts: scripts } = args;
  const startsNodes = scripts === undefined && args.merge === undefined;
  const prefix = startsNodes ? launchPrefixOf(config, args.launch) : undefined;
  warnIfUnencrypted(config);
  if (config.sweep !== undefined) {
    if (scripts !== undefined) throw new UsageError('a sweep has no launch scripts of its own');
    const { runSweepCommand } = await import('./sweep/sweep.ts');
    return runSweepCommand({ ...args, config, file: args.config, sets: args.set ?? [], prefix });
  }
  rejectShardOptions(args, args.config);
  if (scripts !== undefined) {
    demandTcp(config, args.config);
    const { printScripts } = await import('../lab/launch/scripts.ts');
    const written = {
      ...config,
      seed: config.seed ?? drawSeed(),
      security: portableSecurity(config, args),
    };
    demandNoSignals(written, args.config);
    process.stdout.write(
      await printScripts({ config: written, source: args.config, folder: scripts }),
    );
    return EXIT.pass;
  }
  if (args.ui && config.engine === 'sim') {
    throw new UsageError('--ui follows runs over TCP: add --engine tcp');
  }
  assertPlannable(config);
  const folder = RunFolder.create(args.out, config.name, { source: args.config });
  const engine = await engineFor(config, folder.logs, prefix);
  return runAndReport({ ...args, config, folder, engine });
});

/** Scripts may be copied to other machines, so they get the security that the experiment would have there. */
function portableSecurity(
  { security }: ExperimentConfig,
  args: ExperimentArguments,
): ExperimentConfig['security'] {
  if (security.mode !== 'auth') return security;
  return loadExperiment({ ...args, set: [...(args.set ?? []), 'master.listen=0.0.0.0'] }).security;
}

/** @throws {UsageError} if `--launch` does not fit the experiment. */
function launchPrefixOf(
  config: ExperimentConfig,
  launch: string | undefined,
): LaunchPrefix | undefined {
  try {
    return launchFor(config, launch);
  } catch (error) {
    throw new UsageError(errorText(error));
  }
}
