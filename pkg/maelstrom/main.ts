/** The main program of the project's own nodes: `cmd/glomers/NAME.js [--variant NAME] [--seed N]`. */
import { parseArgs } from 'node:util';
import { errorText } from '../core/errors.ts';
import { GLOMERS, type Variants } from './glomers/registry.ts';
import { runNode } from './node/run-node.ts';

/** The exit code for invalid arguments, the same as in the lab's other commands. */
const USAGE_EXIT = 64;

/**
 * @param name The challenge.
 * @param argv The arguments after the file name.
 */
export function main(name: string, argv: readonly string[]): void {
  try {
    const { values } = parseArgs({
      args: [...argv],
      options: { variant: { type: 'string' }, seed: { type: 'string', default: '0' } },
    });
    const variants = GLOMERS.get(name) ?? new Map();
    runNode(chooseVariant(variants, values.variant), { seed: parseSeed(values.seed) });
  } catch (error) {
    process.stderr.write(`${name}: ${errorText(error)}\n`);
    process.exitCode = USAGE_EXIT;
  }
}

function chooseVariant(variants: Variants, wanted: string | undefined) {
  const name = wanted ?? [...variants.keys()][0] ?? '';
  const program = variants.get(name);
  if (program !== undefined) return program;
  throw new RangeError(`no variant "${name}"; the variants are ${[...variants.keys()].join(', ')}`);
}

function parseSeed(text: string): number {
  const seed = Number(text);
  if (Number.isSafeInteger(seed)) return seed;
  throw new RangeError(`--seed ${text}: expected a whole number`);
}
