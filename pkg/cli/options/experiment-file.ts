/** Lets a command take its experiment file as either `FILE` or `--config FILE`. */
import type { Argv } from 'yargs';
import { UsageError } from '../shell/command.ts';
import { stringOption } from './option-types.ts';

/** Adds `--config`. After parsing, `config` holds the file, whichever way it was given. */
export function withExperimentFile<T>(argv: Argv<T>) {
  return argv.middleware(movePositionalToConfig, true).option('config', {
    ...stringOption('Load the experiment from this YAML file (the same as FILE)'),
    alias: 'c',
  });
}

/** @throws {UsageError} if the command line doesn't name an experiment file. */
export function assertExperimentFile<T extends { readonly config: string | undefined }>(
  args: T,
  script: string,
): asserts args is T & { readonly config: string } {
  if (args.config !== undefined) return;
  throw new UsageError(`Specify an experiment file, for example: ${script} config.yaml`);
}

function movePositionalToConfig(args: { _: (string | number)[]; [option: string]: unknown }): void {
  const [file] = args._;
  if (file === undefined) return;
  const { config } = args;
  if (typeof config === 'string') {
    throw new UsageError(
      `Unexpected argument ${file}, because --config already names the experiment file (${config}). Use either FILE or --config FILE, but not both.`,
    );
  }
  // The parser rejects a repeated `--config` later.
  if (config !== undefined) return;
  args._.shift();
  args['config'] = args['c'] = String(file);
}
