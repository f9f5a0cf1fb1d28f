/** The fields that all experiment files have in common, for the schemas of the kinds. */
import * as z from 'zod';
import { masterSchema, securitySchema } from './run.ts';

/** Real processes over TCP, or the simulator. */
export const ENGINES = ['tcp', 'sim'] as const;

/** Longest name of an experiment, in characters. */
export const NAME_LENGTH_MAX = 64;

/** One line. */
const NAME_PATTERN = /^[^\r\n]+$/;

/** The first fields of every file, in the order of the documentation. */
export function commonFields<K extends string>(experiment: K, doc: string) {
  return {
    name: z
      .string()
      .regex(NAME_PATTERN)
      .max(NAME_LENGTH_MAX)
      .optional()
      .meta({
        title: 'a name of up to 64 characters',
        description:
          'Name of the experiment. Its run folder is named after it, without accents and spaces. Default: ' +
          'that of the file.',
      }),
    experiment: z.literal(experiment).meta({ description: `\`${experiment}\`: ${doc}.` }),
    seed: z
      .int()
      .min(0)
      .max(Number.MAX_SAFE_INTEGER)
      .optional()
      .meta({
        description:
          'Random seed: the same number repeats all random choices (inputs, delays, crashes). ' +
          'Default: a random one, which is printed.',
      }),
    engine: z
      .enum(ENGINES)
      .default('tcp')
      .meta({
        description:
          '`tcp`: one process per node, over TCP. `sim`: the same protocol in a simulator, in virtual ' +
          'time.',
      }),
  };
}

/** The sections that follow `faults` in every file. */
export const commonSections = {
  master: masterSchema,
  security: securitySchema,
  fromFiles: z
    .strictObject({
      notes: z.array(z.string()).meta({ description: 'One line for each file.' }),
      names: z.record(z.string(), z.string()).optional().meta({
        title: 'names by node ID',
        description: "The original name of each node whose name isn't a valid ID.",
      }),
      combinations: z
        .array(z.record(z.enum(['values', 'fields']), z.record(z.string(), z.unknown())))
        .optional()
        .meta({
          title: 'a list',
          description: 'In a sweep over files: the fields that each gives.',
        }),
    })
    .optional()
    .meta({
      title: 'what the lab writes there',
      description: 'What the lab has read from the files that the experiment names.',
    }),
};

/** The output of a schema, made read-only at every depth. */
export type DeepReadonly<T> = unknown extends T
  ? T
  : T extends string | number | boolean | undefined
    ? T
    : T extends readonly (infer Item)[]
      ? readonly DeepReadonly<Item>[]
      : { readonly [Key in keyof T]: DeepReadonly<T[Key]> };
