/**
 * The options of `test`, with Maelstrom's names and defaults (its `core.clj`), and the argument parsing that all
 * commands share.
 */
import type { Options } from 'yargs';
import { FAULTS } from '../../maelstrom/workbench/nemesis/nemesis.ts';
import { LATENCY_DISTRIBUTIONS } from '../../maelstrom/workbench/network/latency.ts';
import { MAELSTROM_TOPOLOGIES } from '../../maelstrom/workbench/settings.ts';
import { WORKLOADS } from '../../maelstrom/workbench/workloads/registry.ts';
import { createParser, UnknownArgumentError } from '../parser.ts';
import { UsageError } from '../command.ts';
import { suggest } from '../../config/suggest.ts';
import { stringOption, numberOption, flagOption } from '../option-types.ts';

export const TEST_OPTIONS = {
  workload: {
    ...stringOption(`What the nodes must do: ${WORKLOADS.map(({ name }) => name).join(', ')}`),
    alias: 'w',
    default: 'lin-kv',
  },
  bin: stringOption('Your program; write its arguments after --'),
  'node-count': numberOption('Number of nodes, called n0, n1, ...'),
  node: { ...stringOption('Name of a node (repeatable)'), alias: 'n', array: true, nargs: 1 },
  nodes: stringOption('Names of the nodes, separated by commas (default: n1,n2,n3,n4,n5)'),
  'nodes-file': stringOption('A file with one node name per line'),
  concurrency: stringOption(
    'Number of workers; 2n means twice the nodes (default: 1n; lin-kv: 2n)',
  ),
  'time-limit': { ...numberOption('Length of the main phase, in seconds'), default: 60 },
  rate: { ...numberOption('Operations per second of all workers together'), default: 5 },
  latency: { ...numberOption('Mean latency between servers, in ms'), default: 0 },
  'latency-dist': {
    ...stringOption('How latencies are distributed'),
    choices: LATENCY_DISTRIBUTIONS,
    default: 'constant',
  },
  nemesis: stringOption(`Faults, separated by commas: ${FAULTS.join(', ')}`),
  'nemesis-interval': {
    ...numberOption('Mean time between two actions of one fault, in seconds'),
    default: 10,
  },
  'recovery-time': {
    ...numberOption('Time from the end of all faults to the final reads, in seconds'),
    default: 10,
  },
  topology: {
    ...stringOption('Neighbours proposed to the nodes'),
    choices: MAELSTROM_TOPOLOGIES,
    default: 'grid',
  },
  availability: stringOption(
    'Share of operations that must succeed: total, or a number from 0 to 1',
  ),
  'consistency-models': {
    ...stringOption('Consistency models that transactions must satisfy, separated by commas'),
    default: 'strict-serializable',
  },
  'key-count': { ...numberOption('Keys in use at a time, for transactions and logs'), default: 10 },
  'max-txn-length': {
    ...numberOption('Largest number of operations in a transaction'),
    default: 4,
  },
  'max-writes-per-key': { ...numberOption('Writes to a key before it is replaced'), default: 16 },
  'log-stderr': flagOption('Show what nodes write to stderr'),
  'log-net-send': flagOption('Show every message that is sent'),
  'log-net-recv': flagOption('Show every message that is received'),
  'test-count': {
    ...numberOption('Number of runs, one after the other, until one fails'),
    default: 1,
  },
  engine: {
    ...stringOption(
      "sim: in virtual time, for programs that use runNode from 'murmuration/maelstrom'",
    ),
    choices: ['processes', 'sim'] as const,
    default: 'processes',
  },
  runs: numberOption('The same as --test-count; with --engine sim, only one run is stored'),
  'logging-json': flagOption('Write jepsen.log as JSON'),
  'leave-db-running': { ...flagOption('No effect here'), hidden: true },
  'no-ssh': { ...flagOption('No effect here'), hidden: true },
  'strict-host-key-checking': { ...flagOption('No effect here'), hidden: true },
  username: { ...stringOption('No effect here'), hidden: true },
  password: { ...stringOption('No effect here'), hidden: true },
  'ssh-private-key': { ...stringOption('No effect here'), hidden: true },
  seed: numberOption(
    'Random seed: the same number repeats all random choices (default: a new one, printed)',
  ),
  out: stringOption('Folder of the run (default: store/<workload>/<time>, linked as store/latest)'),
  json: flagOption('Print the results as JSON on stdout, and the progress on stderr'),
} as const satisfies Readonly<Record<string, Options>>;

/** Options of Maelstrom that are accepted but have no effect, each with the reason. */
export const IGNORED_OPTIONS = {
  'leave-db-running': 'nodes end with the run',
  'no-ssh': 'nodes always run on this machine',
  'strict-host-key-checking': 'nodes always run on this machine',
  username: 'nodes always run on this machine',
  password: 'nodes always run on this machine',
  'ssh-private-key': 'nodes always run on this machine',
} as const;

/**
 * Parses the options of a command, and suggests the nearest one for an unknown option. If an option is
 * repeated, the last value counts, as in Maelstrom.
 * @param words The number of positional arguments.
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

/** Splits the arguments at `--`: those before it are the command's own, the rest belong to the node program. */
export function splitArguments(argv: readonly string[]): {
  readonly own: readonly string[];
  readonly args: readonly string[];
} {
  const at = argv.indexOf('--');
  return at < 0 ? { own: argv, args: [] } : { own: argv.slice(0, at), args: argv.slice(at + 1) };
}

/** Word processors and web pages turn two hyphens into such dashes. */
const LONG_DASH = /^-*[\u2010-\u2015\u2212][-\u2010-\u2015\u2212]*/;

/**
 * Lists the positional arguments that go to the program, and warns of those that look like mistyped options.
 * @param words The positional arguments before `--`.
 */
export function positionalArgumentNotes(words: readonly string[]): readonly string[] {
  if (words.length === 0) return [];
  const dashed = words.filter((word) => LONG_DASH.test(word));
  return [
    `Arguments of the program: ${words.join(' ')}`,
    ...dashed.map((word) => {
      const meant = `--${word.replace(LONG_DASH, '')}`;
      return `Warning: ${word} begins with a long dash, so it is no option; type ${meant} if it should be one.`;
    }),
  ];
}

/** Keeps the last value of each repeated option, which yargs collects in a list. */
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

/** Rejects invalid numbers. yargs turns them into NaN, so the original text is looked up in `argv`. */
function rejectInvalidNumbers(
  argv: readonly string[],
  args: Readonly<Record<string, unknown>>,
  names: readonly string[],
): void {
  const wrong = names.find((name) => Number.isNaN(args[name]));
  if (wrong === undefined) return;
  const at = argv.findLastIndex((word) => word.startsWith(`--${wrong}`));
  const [, given = argv[at + 1]] = argv[at]?.split('=') ?? [];
  throw new UsageError(`--${wrong} ${given ?? ''}: expected a number`);
}
