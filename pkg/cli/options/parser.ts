/** The argument parser for all commands. It rejects mistakes that yargs would silently accept. */
import yargs from 'yargs';
import type { Argv } from 'yargs';
import { suggest } from '../../config/suggest.ts';
import { joinWords } from '../../core/wording.ts';
import { UsageError } from '../shell/command.ts';
import { packageVersion } from '../../runtime/files.ts';
import { knownWidth } from '../view/terminal.ts';

type Arguments = Readonly<Record<string, unknown>>;

/** Our options by the names that other tools use. These only lead to advice. */
const OPTION_MEANT: ReadonlyMap<string, string> = new Map([
  ['verbose', 'details'],
  ['debug', 'details'],
  ['silent', 'quiet'],
  ['output', 'out'],
  ['threads', 'jobs'],
  ['parallel', 'jobs'],
  ['iterations', 'runs'],
  ['trials', 'runs'],
  ['screen', 'runs'],
  ['depth', 'states'],
  ['max-depth', 'states'],
]);

/** Options that can be repeated. */
const REPEATABLE = new Set(['_', 'set', 'merge', 'node', 'n', 'only', 'y', 'label']);

/** Creates a parser that throws a `UsageError` instead of exiting the process. */
export function createParser(argv: readonly string[], script: string, positionalsMax = 0): Argv {
  const instance: Argv = yargs([...argv]);
  showOneLetterOptionsAsLong(instance);
  return instance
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
      // With `--help`, yargs skips the middleware that takes FILE out of the positional arguments.
      if (surplus.length > 0 && !isHelpOrVersion(args))
        throw new UnknownArgumentError(
          String(surplus[0]),
          `Unknown argument: ${surplus.join(' ')}`,
        );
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
      throw usageErrorOf(error instanceof Error ? error.message : message, instance);
    });
}

/** Makes the help show `--y` instead of `-y`, as the manual and our messages do. yargs has no setting for this. */
function showOneLetterOptionsAsLong(instance: Argv): void {
  const showHelp = instance.showHelp.bind(instance);
  instance.showHelp = (): Argv =>
    showHelp((text) => {
      process.stdout.write(`${text.replaceAll(/^ {2}-(\w) {5}/gm, '      --$1')}\n`);
    });
}

/** An option or positional argument that the command doesn't accept. */
export class UnknownArgumentError extends UsageError {
  readonly argument: string;

  /** The message without its spelling suggestion. It's set only if the option could be meant as a `--set`. */
  readonly bareMessage: string | undefined;

  constructor(argument: string, message: string, bareMessage?: string) {
    super(message);
    this.bareMessage = bareMessage;
    this.argument = argument;
  }

  /** If the option names a setting, suggests `--set` rather than an option with a similar spelling. */
  override async fullMessage(): Promise<string> {
    const { argument, message } = this;
    const isPlural = [argument.replace(/s$/, ''), `${argument}s`].some((name) =>
      message.endsWith(`--${name}?`),
    );
    if (this.bareMessage === undefined || isPlural) return message;
    // Load the schema only now, because most commands that use this parser don't need it.
    const { setOptionsFor } = await import('../../config/advice.ts');
    const options = setOptionsFor(argument);
    return options.length === 0
      ? message
      : `${this.bareMessage}; did you mean ${joinWords(options, 'or')}?`;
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
        : suggest(OPTION_MEANT.get(unknown) ?? unknown, Object.keys(key), '--');
    return new UnknownArgumentError(
      unknown,
      `${message}${suggestion}`,
      'set' in key && option !== 'set' && !((OPTION_MEANT.get(unknown) ?? '') in key)
        ? message
        : undefined,
    );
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
