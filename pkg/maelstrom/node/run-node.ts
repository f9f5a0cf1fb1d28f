/**
 * The entry point of a node program. It has its own file to keep the types of Node.js out of the package's
 * declarations.
 */
import type { Program } from './node.ts';
import { WallClock } from '../../net/wall-clock.ts';
import { StdioNode } from './stdio-node.ts';

/**
 * Runs a program as a node on the standard streams of this process. Called by the main file of a node.
 * @param seed The seed of the program's random numbers. Each node has a stream of its own.
 */
export function runNode(program: Program, { seed = 0 }: { readonly seed?: number } = {}): void {
  const clock = new WallClock();
  const streams = { input: process.stdin, output: process.stdout, errors: process.stderr };
  const incarnation = Math.floor(clock.epochMs);
  new StdioNode(program, { streams, clock, incarnation, seed }).read();
}
