/** Makes a copy of a sweep that can be repeated from its folder alone, because it includes the user's code and data. */
import { parse, resolve } from 'node:path';
import { mapPaths } from '../../config/paths.ts';
import { experimentDocument } from '../../config/yaml-text.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { bundle } from '../../experiment/user-code/bundle.ts';
import { isSameJson, propertiesOf, type UnknownRecord } from '../../core/json.ts';
import { asWritten } from '../../config/written-settings.ts';
import { isMapping } from '../../experiment/schema/problem.ts';

export const SWEEP_FILE = 'repeat.yaml';

/** A code file's copy, by the absolute path of the original. */
export type CodeCopies = ReadonlyMap<string, { readonly name: string; readonly code: string }>;

/** Leaves out external programs, as a run's folder does. */
export function codeCopiesOf(configs: readonly ExperimentConfig[]): CodeCopies {
  const copies = new Map<string, { readonly name: string; readonly code: string }>();
  for (const config of configs)
    mapPaths(config, (path, { field, word }) => {
      if (word !== undefined || copies.has(path)) return path;
      const name = `code-${copies.size + 1}-${parse(path).name}.js`;
      copies.set(path, { name, code: bundle(path, field) });
      return path;
    });
  return copies;
}

/** @param folder The base folder for relative paths in the swept values. */
export function portableSweep(
  config: ExperimentConfig,
  copies: CodeCopies,
  folder: string,
): string {
  // Leave out the derived defaults, because each combination derives its own.
  const { fromFiles, ...settings } = config;
  const local: object = JSON.parse(
    JSON.stringify({
      ...propertiesOf(asWritten(settings, fromFiles?.written)),
      ...sweptFilesOf(config),
    }),
    (_, value: unknown) => {
      const copy = typeof value === 'string' ? copies.get(resolve(folder, value)) : undefined;
      return copy === undefined ? value : `./${copy.name}`;
    },
  );
  return `# Repeats this sweep with the code that it ran.\n${experimentDocument(local).toString()}`;
}

/** Returns the settings that each combination got from its data files. Those that never vary stay in their usual place. */
function sweptFilesOf({ fromFiles }: ExperimentConfig): object {
  const { combinations: all = [] } = fromFiles ?? {};
  const varying = varyingParts(all.map(({ fields }) => fields));
  const combinations = all.map(({ values }, i) => ({ values, fields: varying[i] }));
  return all.length === 0 ? {} : { fromFiles: { notes: [], combinations } };
}

/** Returns the smallest parts of each section that differ from another section's, by their paths. */
function varyingParts(sections: readonly UnknownRecord[], prefix = ''): readonly UnknownRecord[] {
  const parts = sections.map((): Record<string, unknown> => ({}));
  for (const name of new Set(sections.flatMap(Object.keys))) {
    const values = sections.map((section) => section[name]);
    if (values.every((value) => isSameJson(value, values[0]))) continue;
    const keys = values.map((value) => Object.keys(propertiesOf(value)).join());
    // The keys of a table of regions are the user's names, which might not work in a path.
    const isSection =
      name !== 'regions' &&
      values.every(isMapping) &&
      new Set(keys).size === 1 &&
      /^[\w,]+$/.test(keys.join());
    const inner = isSection
      ? varyingParts(values.map(propertiesOf), `${prefix}${name}.`)
      : values.map((value) => ({ [prefix + name]: value }));
    for (const [i, part] of parts.entries()) Object.assign(part, inner[i]);
  }
  return parts;
}
