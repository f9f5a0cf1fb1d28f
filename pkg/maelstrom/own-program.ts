/** Parses the command-line arguments for a built-in solution. */
import { parseArgs } from 'node:util';
import { GLOMERS, type Variants } from './glomers/registry.ts';
import type { Program } from './node/node.ts';

/** @throws if the arguments are invalid. */
export function builtInProgram(
  name: string,
  argv: readonly string[],
): { readonly program: Program; readonly seed: number } {
  const { values } = parseArgs({
    args: [...argv],
    options: { variant: { type: 'string' }, seed: { type: 'string', default: '0' } },
  });
  const variants = GLOMERS.get(name) ?? new Map();
  return { program: chooseVariant(variants, values.variant), seed: parseSeed(values.seed) };
}

function chooseVariant(variants: Variants, wanted: string | undefined) {
  const name = wanted ?? [...variants.keys()][0] ?? '';
  const program = variants.get(name);
  if (program !== undefined) return program;
  throw new RangeError(
    `Unknown variant "${name}". Choose from ${[...variants.keys()].join(', ')}.`,
  );
}

function parseSeed(text: string): number {
  const seed = Number(text);
  if (Number.isSafeInteger(seed)) return seed;
  throw new RangeError(`--seed must be an integer, but got ${text}.`);
}
