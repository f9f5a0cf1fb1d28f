/** The entry point for node programs. It's a separate file to keep Node.js types out of the package's declarations. */
import type { Program } from './node.ts';
import { WallClock } from '../../net/wall-clock.ts';
import { serveOnStdio } from './stdio-node.ts';

/**
 * Runs a program as a node over this process's standard streams. Call this from your node's main file.
 * @param seed Makes `node.random` repeatable. Each node still gets its own stream. Defaults to a new seed per process.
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
