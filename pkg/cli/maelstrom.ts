/** `maelstrom`: runs nodes of the Gossip Glomers challenges, in any language, and judges them. */
import { withExitCode, UsageError } from './command.ts';
import { suggest } from '../config/suggest.ts';
import { createParser } from './parser.ts';
import { EXIT } from './exit-codes.ts';
import { commandText } from './invocation.ts';

/** Commands are loaded on demand: `compare` needs the whole lab, `test` does not. */
const COMMANDS: Readonly<
  Record<string, (argv: readonly string[], script: string) => Promise<number>>
> = {
  test: async (...call) => (await import('./maelstrom/test.ts')).testCommand(...call),
  challenge: async (...call) =>
    (await import('./maelstrom/challenge.ts')).challengeCommand(...call),
  compare: async (...call) => (await import('./maelstrom/compare.ts')).compareCommand(...call),
  serve: async (...call) => (await import('./maelstrom/serve.ts')).serveCommand(...call),
  doc: async (...call) => (await import('./maelstrom/doc.ts')).docCommand(...call),
};

const help = (script: string): string => `${script} <command>

Runs your node on a simulated network and checks whether it does what the workload requires.

Commands:
  test -w <workload> --bin <program>   run a workload with options of your choice
  challenge <number> [--bin <program>] run a challenge by its number, or all of them
  compare                              compare our broadcast on pipes, over TCP and simulated
  serve                                say where the results are
  doc                                  print the protocol and the workloads

${script} <command> --help lists its options.
`;

/** @param argv The arguments after the script's name. @returns the exit code. */
export function main(argv: readonly string[]): Promise<number> {
  const [name, ...rest] = argv;
  const all = commandText('maelstrom');
  const script = name !== undefined && Object.hasOwn(COMMANDS, name) ? `${all} ${name}` : all;
  return withExitCode(script, async () => {
    if (name === undefined || name === '--help' || name === '-h') {
      process.stdout.write(help(all));
      return name === undefined ? EXIT.usage : EXIT.pass;
    }
    if (name === '--version') {
      await createParser(argv, all).parseAsync();
      return EXIT.pass;
    }
    const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
    if (command === undefined) {
      throw new UsageError(`there is no command ${name}${suggest(name, Object.keys(COMMANDS))}`);
    }
    return command(rest, script);
  });
}
