/**
 * Parses the arguments for all subcommands and defines the `test` options. The option names and defaults come from
 * Maelstrom's `core.clj`.
 */
import type { Options } from 'yargs';
import { FAULTS } from '../../maelstrom/workbench/nemesis/nemesis.ts';
import { LATENCY_DISTRIBUTIONS } from '../../maelstrom/workbench/network/latency.ts';
import { MAELSTROM_TOPOLOGIES } from '../../maelstrom/workbench/settings.ts';
import { WORKLOADS } from '../../maelstrom/workbench/workloads/registry.ts';
import { createParser, UnknownArgumentError } from '../options/parser.ts';
import { UsageError } from '../shell/command.ts';
import { suggest } from '../../config/suggest.ts';
import { stringOption, numberOption, flagOption } from '../options/option-types.ts';

/** `--help` lists the options in this order, so the common ones come first. */
export const TEST_OPTIONS = {
  workload: {
    ...stringOption(`Choose the workload: ${WORKLOADS.map(({ name }) => name).join(', ')}`),
    alias: 'w',
    default: 'lin-kv',
  },
  bin: stringOption('Run this program as each node (put its arguments after --)'),
  'node-count': numberOption('Start this many nodes, named n0, n1, ...'),
  'time-limit': { ...numberOption('Run the main phase for this many seconds'), default: 60 },
  rate: { ...numberOption('Send this many operations per second in total'), default: 5 },
  latency: { ...numberOption('Set the mean latency between nodes, in ms'), default: 0 },
  concurrency: stringOption(
    'Run this many concurrent clients, as a number or a multiple of the node count, such as 2n (default: 1n, or 2n for lin-kv)',
  ),
  nemesis: stringOption(`Inject these faults (comma-separated): ${FAULTS.join(', ')}`),
  seed: numberOption(
    'Use this seed to repeat the same random choices (default: pick one and print it)',
  ),
  json: flagOption('Print the results to stdout as JSON, and progress to stderr'),
  out: stringOption(
    'Write the run to this folder (default: store/<workload>/<time>, linked from store/latest)',
  ),
  engine: {
    ...stringOption(
      "Run nodes as real processes or in virtual time (sim). To use sim, your program must call runNode from 'murmuration/maelstrom'",
    ),
    choices: ['processes', 'sim'] as const,
    default: 'processes',
  },
  'test-count': { ...numberOption('Run this many tests, stopping if one fails'), default: 1 },
  runs: numberOption(
    'Same as --test-count. With --engine sim, only the failing run or the last valid run is saved',
  ),
  node: { ...stringOption('Add a node by name (repeatable)'), alias: 'n', array: true, nargs: 1 },
  nodes: stringOption('Use these comma-separated node names (default: n1,n2,n3,n4,n5)'),
  'nodes-file': stringOption('Read node names from this file, one per line'),
  'latency-dist': {
    ...stringOption('Choose the latency distribution'),
    choices: LATENCY_DISTRIBUTIONS,
    default: 'constant',
  },
  'nemesis-interval': {
    ...numberOption('Start or stop each --nemesis fault at this average interval, in seconds'),
    default: 10,
  },
  'recovery-time': {
    ...numberOption('Wait this many seconds between the end of all faults and the final reads'),
    default: 10,
  },
  topology: {
    ...stringOption('Suggest this topology to the nodes'),
    choices: MAELSTROM_TOPOLOGIES,
    default: 'grid',
  },
  availability: stringOption(
    'Require this fraction of operations to succeed (0 to 1, or "total" for all)',
  ),
  'consistency-models': {
    ...stringOption('Check transactions against these consistency models (comma-separated)'),
    default: 'strict-serializable',
  },
  'key-count': { ...numberOption('Use this many transaction or log keys at a time'), default: 10 },
  'max-txn-length': { ...numberOption('Limit transactions to this many operations'), default: 4 },
  'max-writes-per-key': { ...numberOption('Retire a key after this many writes'), default: 16 },
  'log-stderr': flagOption('Show what nodes write to stderr'),
  'log-net-send': flagOption("Show each message as it's sent"),
  'log-net-recv': flagOption("Show each message as it's received"),
  'logging-json': flagOption('Write jepsen.log as JSON'),
  'leave-db-running': { ...flagOption('Ignored'), hidden: true },
  'no-ssh': { ...flagOption('Ignored'), hidden: true },
  'strict-host-key-checking': { ...flagOption('Ignored'), hidden: true },
  username: { ...stringOption('Ignored'), hidden: true },
  password: { ...stringOption('Ignored'), hidden: true },
  'ssh-private-key': { ...stringOption('Ignored'), hidden: true },
} as const satisfies Readonly<Record<string, Options>>;

/** Maelstrom options that we accept but ignore, and the reason for each. */
export const IGNORED_OPTIONS = {
  'leave-db-running': 'nodes always stop when the run ends',
  'no-ssh': 'nodes always run on this machine',
  'strict-host-key-checking': 'nodes always run on this machine',
  username: 'nodes always run on this machine',
  password: 'nodes always run on this machine',
  'ssh-private-key': 'nodes always run on this machine',
} as const;

/**
 * Parses a command's options and suggests the closest match for an unknown one. As in Maelstrom, if an option is
 * repeated, the last value wins.
 * @param words The maximum number of positional arguments.
 */
export async function parseOptions<Spec extends Readonly<Record<string, Options>>>(
  argv: readonly string[],
  script: string,
  { spec, usage, words = 0 }: { readonly spec: Spec; readonly usage: string; words?: number },
) {
  try {
    const args = await createParser(argv, script, words)
      .options(spec)
      .usage(usage)
      .middleware((given) => keepLastValues(given, spec), true)
      .parseAsync();
    rejectInvalidNumbers(argv, args, Object.keys(spec));
    return args;
  } catch (error) {
    const unknown = error instanceof UnknownArgumentError ? error.argument : undefined;
    const isOption = argv.some((word) => word.startsWith('-') && word.includes(unknown ?? ''));
    if (unknown === undefined || !isOption) throw error;
    throw new UsageError(
      `Unknown option: --${unknown}${suggest(unknown, Object.keys(spec), '--')}`,
    );
  }
}

/** Splits the arguments at `--` into the command's own arguments and the node program's arguments. */
export function splitArguments(argv: readonly string[]): {
  readonly own: readonly string[];
  readonly args: readonly string[];
} {
  const at = argv.indexOf('--');
  return at < 0 ? { own: argv, args: [] } : { own: argv.slice(0, at), args: argv.slice(at + 1) };
}

/** Matches the dashes that word processors and web pages substitute for `--`. */
const LONG_DASH = /^-*[\u2010-\u2015\u2212][-\u2010-\u2015\u2212]*/;

/**
 * Lists the positional arguments that are passed to the program, and warns about any that look like mistyped options.
 * @param words The positional arguments before `--`.
 */
export function positionalArgumentNotes(words: readonly string[]): readonly string[] {
  if (words.length === 0) return [];
  const dashed = words.filter((word) => LONG_DASH.test(word));
  return [
    `Program arguments: ${words.join(' ')}`,
    ...dashed.map((word) => {
      const meant = `--${word.replace(LONG_DASH, '')}`;
      return `Warning: ${word} starts with a long dash, so it isn't treated as an option. Did you mean ${meant}?`;
    }),
  ];
}

/** yargs collects a repeated option's values in an array. This keeps only the last value. */
function keepLastValues(
  given: Record<string, unknown>,
  spec: Readonly<Record<string, Options>>,
): void {
  const lists = Object.values(spec).filter(({ array }) => array === true);
  const names = new Set(['_', ...lists.flatMap(({ alias }) => alias ?? [])]);
  for (const [name, value] of Object.entries(given)) {
    const isList = names.has(name) || spec[name]?.array === true;
    if (!isList && Array.isArray(value)) given[name] = value.at(-1);
  }
}

/** Rejects invalid numbers. yargs converts them to NaN, so we look up the original text in `argv`. */
function rejectInvalidNumbers(
  argv: readonly string[],
  args: Readonly<Record<string, unknown>>,
  names: readonly string[],
): void {
  const wrong = names.find((name) => Number.isNaN(args[name]));
  if (wrong === undefined) return;
  const at = argv.findLastIndex((word) => word.startsWith(`--${wrong}`));
  const [, given = argv[at + 1]] = argv[at]?.split('=') ?? [];
  throw new UsageError(`--${wrong} must be a number, but got "${given ?? ''}".`);
}
