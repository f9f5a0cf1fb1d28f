/**
 * Keeps track of what a sweep's file said before its defaults were applied. Some defaults depend on other settings, so
 * each combination has to start from what was written, just like a run with `--set`.
 */
import { isArray } from '../core/json.ts';
import { type Path, isMapping, valueAt } from '../experiment/schema/problem.ts';
import { withDependentDefaults } from './dependent-defaults.ts';
import { experimentSchema } from './schema.ts';

/** For each setting that parsing filled in, the value that was written, or null if there was none. */
type WrittenSettings = Readonly<Record<string, unknown>>;

/** Returns a copy with its dependent defaults. For a sweep, `fromFiles.written` records how to undo every default. */
export function withDefaults(written: unknown): unknown {
  const data = withDependentDefaults(written);
  if (!isMapping(data) || !isMapping(data['sweep'])) return data;
  const { sweep: _, fromFiles, ...resolved } = experimentSchema.safeParse(data).data ?? {};
  const changes = Object.fromEntries(filledIn(written, resolved, []));
  return { ...data, fromFiles: { notes: [], ...fromFiles, written: changes } };
}

/** The inverse of `withDefaults` and of the schema's defaults. */
export function asWritten(data: unknown, written: WrittenSettings = {}): unknown {
  return Object.keys(written).reduce((rest, name) => withoutField(rest, name.split('.')), data);
}

function filledIn(written: unknown, resolved: unknown, path: Path): (readonly [string, unknown])[] {
  if (written === undefined) return resolved === undefined ? [] : [[path.join('.'), null]];
  if (typeof written !== 'object' || typeof resolved !== 'object' || resolved === null) return [];
  return Object.entries(resolved).flatMap(([key, value]) =>
    filledIn(valueAt(written, [key]), value, [...path, key]),
  );
}

/** Returns a copy without the setting at a path. */
export function withoutField(data: unknown, [step, ...rest]: Path): unknown {
  const key = String(step);
  if (isArray(data))
    return data.map((item, i) =>
      `${i}` === key && rest.length > 0 ? withoutField(item, rest) : item,
    );
  if (!isMapping(data) || !(key in data)) return data;
  const { [key]: value, ...others } = data;
  return rest.length === 0 ? others : { ...data, [key]: withoutField(value, rest) };
}
