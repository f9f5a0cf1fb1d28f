/** Makes a copy of a sweep that can be repeated from its folder alone, because it includes the user's code and data. */
import { parse, resolve } from 'node:path';
import { mapPaths } from '../../config/paths.ts';
import { experimentDocument } from '../../config/yaml-text.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { bundle } from '../../experiment/user-code/bundle.ts';
import { isSameJson, propertiesOf } from '../../core/json.ts';
import { asWritten } from '../../config/written-settings.ts';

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
  const combinations = all.map(({ values, fields }) => ({
    values,
    fields: Object.fromEntries(
      Object.entries(fields).filter(([name, value]) =>
        all.some((other) => !isSameJson(other.fields[name], value)),
      ),
    ),
  }));
  return all.length === 0 ? {} : { fromFiles: { notes: [], combinations } };
}
