/** `maelstrom test`: runs a workload against a program, and reports the verdict. */
import { jsonText } from '../../maelstrom/json.ts';
import { findExecutable } from '../../maelstrom/workbench/processes/executable.ts';
import { JEPSEN_VERDICTS } from '../../maelstrom/workbench/report/jepsen-log.ts';
import { printResults } from '../../maelstrom/workbench/report/edn.ts';
import type { CheckResult, Validity } from '../../maelstrom/workbench/verdict.ts';
import { listenForInterrupt, UsageError } from '../command.ts';
import { EXIT } from '../exit-codes.ts';
import { isHelpOrVersion } from '../parser.ts';
import {
  parseOptions,
  TEST_OPTIONS,
  IGNORED_OPTIONS,
  splitArguments,
  positionalArgumentNotes,
} from './options.ts';
import { runAndStoreTest, type StoredTest, problemLines } from './perform.ts';
import { testSettingsOf, integerOption } from './settings.ts';
import { countText } from '../../maelstrom/workbench/report/wording.ts';
import { displayPath } from '../invocation.ts';

const USAGE = `$0 -w <workload> --bin <program> [-- arguments of the program]

Runs your program as several nodes on a simulated network and checks the answers that clients get.`;

const TESTS_MAX = 1_000_000;

/** @param argv The arguments after `test`. @returns the exit code. */
export async function testCommand(argv: readonly string[], script: string): Promise<number> {
  const { own, args: afterDashes } = splitArguments(argv);
  const args = await parseOptions(own, script, {
    spec: TEST_OPTIONS,
    usage: USAGE,
    words: Infinity,
  });
  if (isHelpOrVersion(args)) return EXIT.pass;
  if (args.bin === undefined) {
    throw new UsageError('say which program to run as a node: --bin ./my-node');
  }
  const { settings, workload } = testSettingsOf(args);
  const bin = findExecutable(args.bin);
  const count = integerOption('test-count', args['test-count'], 1, TESTS_MAX);
  const screen = args.json ? process.stderr : process.stdout;
  // As in Maelstrom, positional arguments go to the program, even without -- before them.
  const words = args._.map(String);
  for (const note of argumentNotes(args, words)) screen.write(`${note}\n`);
  const interrupt = listenForInterrupt();
  try {
    for (let i = 0; ; i++) {
      const seed = settings.seed + i;
      const title = `${workload.name}, ${countText(settings.nodes.length, 'node')}, seed ${seed}`;
      screen.write(count === 1 ? `${title}\n` : `run ${i + 1} of ${count}: ${title}\n`);
      const stored = await runAndStoreTest({
        settings: { ...settings, seed },
        workload,
        bin,
        args: [...words, ...afterDashes],
        out: args.out === undefined || count === 1 ? args.out : `${args.out}/${i + 1}`,
        logStderr: args['log-stderr'],
        logJson: args['logging-json'],
        logNetSend: args['log-net-send'],
        logNetRecv: args['log-net-recv'],
        screen,
        signal: interrupt.signal,
      });
      screen.write(formatSummary(stored));
      const valid = stored.results['valid?'];
      if (valid === true && i + 1 < count) continue;
      if (args.json) process.stdout.write(`${jsonText(stored.results)}\n`);
      return exitCode(valid);
    }
  } finally {
    interrupt.dispose();
  }
}

/** Notes on arguments that may not do what the user intended. */
function argumentNotes(
  args: Readonly<Record<string, unknown>>,
  words: readonly string[],
): string[] {
  const ignored = Object.entries(IGNORED_OPTIONS)
    .filter(([name]) => args[name] !== undefined && args[name] !== false)
    .map(([name, reason]) => `--${name} has no effect here: ${reason}.`);
  return [...ignored, ...positionalArgumentNotes(words)];
}

function exitCode(valid: Validity): number {
  return valid === 'unknown' ? EXIT.unknown : valid ? EXIT.pass : EXIT.fail;
}

function formatSummary(stored: StoredTest): string {
  const { results, folder, report, rateWarning } = stored;
  return [
    printResults(results, 'filled'),
    '',
    ...problemLines(stored),
    ...(rateWarning === undefined ? [] : [rateWarning]),
    `Everything about this run: ${displayPath(folder)}`,
    ...(report === undefined ? [] : [`As a page for browsers: ${displayPath(report)}`]),
    formatVerdict(results),
    '',
  ].join('\n');
}

function formatVerdict(results: CheckResult): string {
  const error = results['error'];
  // The other lines of the error were printed above, in the explanation.
  const reason = typeof error === 'string' ? ` ${error.split('\n', 1).join('')}` : '';
  const verdict = JEPSEN_VERDICTS.get(results['valid?']) ?? '';
  switch (results['valid?']) {
    case true:
      return `${verdict} Valid: the nodes did all that was asked of them.`;
    case false:
      return `${verdict} Not valid.${reason}`;
    case 'unknown':
      return `${verdict} Unknown: too little was seen to tell.${reason}`;
  }
}
