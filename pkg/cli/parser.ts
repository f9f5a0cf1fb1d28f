/** The argument parser for all commands. It rejects mistakes that yargs would silently accept. */
import yargs from 'yargs';
import type { Argv } from 'yargs';
import { suggest } from '../config/suggest.ts';
import { UsageError } from './command.ts';
import { packageVersion } from '../runtime/files.ts';
import { knownWidth } from './view/terminal.ts';

type Arguments = Readonly<Record<string, unknown>>;

/** The start of the yargs message for a missing option. */
const MISSING_PREFIX = 'Missing required argument';

/** Options that can be repeated. */
const REPEATABLE = new Set(['_', 'set', 'merge', 'node', 'n', 'only', 'label']);

/** Creates a parser that throws a `UsageError` instead of exiting the process. */
export function createParser(argv: readonly string[], script: string, positionalsMax = 0): Argv {
  // Report a missing option only if nothing else is wrong, because the user may have just mistyped its name.
  let missing: string | undefined;
  const instance: Argv = yargs([...argv]);
  return (
    instance
      .scriptName(script)
      .parserConfiguration({
        'boolean-negation': false,
        'dot-notation': false,
        'parse-positional-numbers': false,
      })
      // We match on yargs messages below, so they must not be translated.
      .locale('en')
      .strictOptions()
      .check((args) => {
        rejectRepeatedOptions(args);
        rejectEmptyValues(argv);
        rejectInvalidBooleans(argv, args);
        const surplus = args._.slice(positionalsMax);
        if (surplus.length > 0)
          throw new UnknownArgumentError(
            String(surplus[0]),
            `Unknown argument: ${surplus.join(' ')}`,
          );
        if (missing !== undefined && !isInformational(args)) throw new UsageError(missing);
        return true;
      })
      .version(packageVersion())
      .help()
      .alias('help', 'h')
      .wrap(Math.min(100, knownWidth(process.stdout.columns) ?? 100))
      .exitProcess(false)
      .fail((message, error) => {
        // Rethrow errors from the `check` callback above, which are already usage errors.
        if (error instanceof UsageError) throw error;
        const text = error instanceof Error ? error.message : message;
        if (!text.startsWith(MISSING_PREFIX)) throw usageErrorOf(text, instance);
        missing = text;
      })
  );
}

/** An option or positional argument that the command doesn't accept. */
export class UnknownArgumentError extends UsageError {
  readonly argument: string;

  constructor(argument: string, message: string) {
    super(message);
    this.argument = argument;
  }
}

/** Converts a yargs error to a `UsageError` with a suggestion. yargs has no error codes, so we parse its message. */
function usageErrorOf(message: string, instance: Argv): UsageError {
  const { key, choices } = optionsOf(instance);
  const [, unknown] = /^Unknown arguments?: ([^,]+)/.exec(message) ?? [];
  if (unknown !== undefined) {
    const [, option, rest] = /^([\w-]+)\.(.+)$/.exec(unknown) ?? [];
    const suggestion =
      option !== undefined && option in key
        ? `; did you mean --${option} ${rest}=...?`
        : suggest(unknown, Object.keys(key), '--');
    return new UnknownArgumentError(unknown, `${message}${suggestion}`);
  }
  const [, bare = ''] = /^Not enough arguments following: ([\w-]+)/.exec(message) ?? [];
  const names = choices[bare];
  return new UsageError(
    names === undefined
      ? message
      : `--${bare} requires a value. Choose one of ${names.join(', ')}.`,
  );
}

interface KnownOptions {
  readonly key: Readonly<Record<string, unknown>>;
  readonly choices: Readonly<Record<string, readonly string[] | undefined>>;
}

/** Calls `getOptions` through a cast, because the yargs type declarations omit that method. */
function optionsOf(instance: Argv): KnownOptions {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return (instance as unknown as { getOptions(): KnownOptions }).getOptions();
}

/** Whether the parser already printed the help or version, in which case the command has nothing left to do. */
export function isHelpOrVersion(args: Arguments): boolean {
  return args['help'] === true || args['version'] === true;
}

/** Whether the command only prints information, and so doesn't need an experiment. */
function isInformational(args: Arguments): boolean {
  return isHelpOrVersion(args) || args['list'] !== undefined;
}

/** Rejects a repeated single-value option, which yargs would otherwise turn into an array. */
function rejectRepeatedOptions(args: Arguments): void {
  const twice = Object.keys(args).find((key) => !REPEATABLE.has(key) && Array.isArray(args[key]));
  if (twice !== undefined) throw new UsageError(`--${kebabCase(twice)} can only be used once.`);
}

/** Rejects empty values, such as from an unset shell variable, which yargs would otherwise parse as 0. */
function rejectEmptyValues(argv: readonly string[]): void {
  const end = argv.indexOf('--');
  for (const [index, text] of argv.slice(0, end < 0 ? undefined : end).entries()) {
    const [, inline] = /^--([^=]+)=$/.exec(text) ?? [];
    const [, before] = text === '' ? (/^--?([^=]+)$/.exec(argv[index - 1] ?? '') ?? []) : [];
    const name = inline ?? before;
    if (name !== undefined) throw new UsageError(`--${name} can't have an empty value.`);
  }
}

/** Rejects invalid flag values such as `--json=yes`, which yargs would otherwise parse as false. */
function rejectInvalidBooleans(argv: readonly string[], args: Arguments): void {
  for (const text of argv) {
    const [, name = '', value = ''] = /^--([^=]+)=(.*)$/.exec(text) ?? [];
    if (typeof args[name] !== 'boolean' || value === 'true' || value === 'false') continue;
    throw new UsageError(`--${name} accepts only true, false, or no value, but got ${text}.`);
  }
}

function kebabCase(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}
