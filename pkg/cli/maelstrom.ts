/** `maelstrom`: runs and checks solutions to the Gossip Glomers challenges, written in any language. */
import { withExitCode, UsageError } from './shell/command.ts';
import { suggest } from '../config/suggest.ts';
import { createParser } from './options/parser.ts';
import { EXIT } from './shell/exit-codes.ts';
import { commandText } from './shell/invocation.ts';

/** Subcommands are loaded on demand, so that `test` doesn't load the many modules that only `compare` needs. */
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

const help = (script: string): string => `Usage: ${script} COMMAND [OPTIONS]

Run your node on a simulated network and check it against a workload.

Commands:
  test -w WORKLOAD --bin PROGRAM    Run a workload with custom options
  challenge NUMBER [--bin PROGRAM]  Run one challenge, or all of them
  compare                           Compare the built-in broadcast over pipes, TCP, and the simulator
  serve                             Show where the results are stored
  doc                               Print the protocol and workload reference

For help on a command: ${script} COMMAND --help
`;

/** Takes the arguments after the script name and returns the exit code. */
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
      throw new UsageError(`Unknown command "${name}"${suggest(name, Object.keys(COMMANDS))}`);
    }
    return command(rest, script);
  });
}
