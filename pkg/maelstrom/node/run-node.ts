/**
 * The entry point of a node program. It has its own file to keep the types of Node.js out of the package's
 * declarations.
 */
import type { Program } from './node.ts';
import { WallClock } from '../../net/wall-clock.ts';
import { serveOnStdio } from './stdio-node.ts';

/**
 * Runs a program as a node on the standard streams of this process. Called by the main file of a node.
 * @param seed Fixes the numbers of `node.random`, which still differ between nodes. By default, every process gets new ones.
 */
export function runNode(
  program: Program,
  { seed = Math.floor(Math.random() * 2 ** 53) }: { readonly seed?: number } = {},
): void {
  const clock = new WallClock();
  const streams = { input: process.stdin, output: process.stdout, errors: process.stderr };
  const incarnation = Math.floor(clock.epochMs);
  serveOnStdio(program, { streams, clock, incarnation, seed });
}
