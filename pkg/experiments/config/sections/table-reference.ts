/** The forms in which a field refers to a table. `parse.ts` inlines such tables before the validation. */
import * as z from 'zod';

/** A reference that reaches the validation can only come from a sweep. */
export const NO_FILES_IN_SWEEP = 'a sweep reads no files; write the values here';

function refuseReference(_: unknown, context: z.RefinementCtx): never {
  context.addIssue({ code: 'custom', message: NO_FILES_IN_SWEEP });
  return z.NEVER;
}

/** The name of a file. */
const fileName = z
  .string()
  .regex(/\.\w+$/)
  .transform(refuseReference);

/** A table with titles in its first row and its first column. */
export const matrixSchemas = [
  fileName,
  z.strictObject({ file: z.string() }).transform(refuseReference),
] as const;

/** A list of edges. */
export const edgeFileSchemas = [
  fileName,
  z
    .strictObject({
      file: z.string().meta({ description: 'A table with the two ends of each edge.' }),
      directed: z.boolean().default(false).meta({
        description: 'Whether the first node speaks to the second one, but not the other way.',
      }),
    })
    .transform(refuseReference),
] as const;

export const columnSchemas = [
  fileName,
  z
    .strictObject({
      file: z.string().meta({
        description: 'A table with columns, as spreadsheets save it (CSV), beside the experiment.',
      }),
      column: z
        .union([z.string(), z.int().min(1)])
        .optional()
        .meta({
          title: 'the title of a column, or its place from 1',
          description:
            'Which column: its title, or its place from 1. Default: the only one with numbers.',
        }),
      row: z
        .union([z.string(), z.int().min(1)])
        .optional()
        .meta({
          title: 'what a row begins with, or its place from 1 below the titles',
          description:
            'For a table with one column per node, such as one for each sensor: which row. Its first cell is no value.',
        }),
    })
    .transform(refuseReference),
] as const;
