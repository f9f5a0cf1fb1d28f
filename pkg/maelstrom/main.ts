/** The entry point for the built-in solutions: `cmd/glomers/NAME.js [--variant NAME] [--seed N]`. */
import { errorText } from '../core/errors.ts';
import { builtInProgram } from './own-program.ts';
import { runNode } from './node/run-node.ts';

/** The exit code for invalid arguments. It matches the other Murmuration commands. */
const USAGE_EXIT = 64;

/** Runs the solution to challenge `name`. `argv` holds the arguments after the script name. */
export function main(name: string, argv: readonly string[]): void {
  try {
    const { program, seed } = builtInProgram(name, argv);
    runNode(program, { seed });
  } catch (error) {
    process.stderr.write(`${name}: ${errorText(error)}\n`);
    process.exitCode = USAGE_EXIT;
  }
}
