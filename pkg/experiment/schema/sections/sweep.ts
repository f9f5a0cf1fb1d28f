/** The `sweep` section, which expands one file into many experiments. */
import * as z from 'zod';

/** The maximum number of values for one swept setting. */
const VALUES_MAX = 1000;

const range = z
  .strictObject({
    from: z.number().meta({ description: 'The first value.' }),
    to: z.number().meta({ description: 'The inclusive upper bound. It must be at least `from`.' }),
    step: z.number().gt(0).optional().meta({
      description:
        'The increment between values. Default: 1 if `from` and `to` are integers. Otherwise, you must set it.',
    }),
  })
  // Store the default, so that a sweep is the same sweep with or without `step: 1`.
  .overwrite((given) =>
    Number.isInteger(given.from) && Number.isInteger(given.to)
      ? { ...given, step: given.step ?? 1 }
      : given,
  );

const values = z.union([z.array(z.unknown()).min(1).max(VALUES_MAX), range]).meta({
  title: 'a list of values, or {from, to, step}',
  description:
    "The values to try for a setting. Use the setting's path as the key, as in `nodes.count: [4, 8, 16]`.",
});

export const sweepSchema = z
  .object({
    repeat: z
      .int()
      .min(1)
      .max(10_000)
      .default(10)
      .meta({
        keywords: 'runs trials repetitions seeds samples',
        summary: 'The number of runs per combination. Run k of each combination uses `seed` + k.',
        description:
          'The number of runs per combination. Run k of every combination uses `seed` + k, so all combinations ' +
          'see the same random choices. More runs give narrower confidence intervals.',
        unit: 'runs',
      }),
    skipInvalid: z
      .boolean()
      .default(false)
      .meta({
        summary: 'Skips invalid combinations instead of stopping.',
        description:
          "Skips any combinations that aren't valid experiments, and lists them with the reason. Without this setting, one " +
          'invalid combination stops the whole sweep.',
      }),
  })
  .catchall(values)
  .optional()
  .meta({
    summary:
      "A [sweep](guides/sweeps.md) runs every combination of some settings. Each key is a setting's path, " +
      'with a list (`nodes.count: [4, 8]`) or a range (`{from: 0, to: 6, step: 2}`). A key with several paths varies them together. To skip the sweep, use ' +
      '`--set sweep=null`.',
    description:
      "Runs the experiment with every combination of the given values. Each key is a setting's path, and its value is a list " +
      '(`nodes.count: [4, 8, 16]`) or a range (`agreement.f: {from: 0, to: 3}`). To vary settings together, list their paths in one key (`nodes.count, agreement.f: [[4, 1], [7, 2]]`). Every combination must be a ' +
      'valid experiment, unless you set `skipInvalid`. To vary `nodes.count`, either use `{uniform: {min, max}}` inputs ' +
      'or vary the count and inputs together: `nodes: [{count: 2, inputs: [0, 1]}, ...]`. The results are shown in a table and ' +
      '[saved to files](guides/sweeps.md). To run without the sweep, use `--set sweep=null`.',
  });
