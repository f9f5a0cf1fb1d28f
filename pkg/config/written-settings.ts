/**
 * Keeps track of what a sweep's file said before its defaults were applied. Some defaults depend on other settings, so
 * each combination has to start from what was written, just like a run with `--set`.
 */
import { isArray, isSameJson } from '../core/json.ts';
import { type Path, isMapping, valueAt } from '../experiment/schema/problem.ts';
import { withDependentDefaults } from './dependent-defaults.ts';
import { setAt } from './overrides.ts';
import { experimentSchema } from './schema.ts';
import { withOmittedSettings } from '../experiment/omitted-settings.ts';

/** For each setting that parsing filled in, the value that was written, or null if there was none. */
type WrittenSettings = Readonly<Record<string, unknown>>;

/** Returns a copy with its dependent defaults. For a sweep, `fromFiles.written` records how to undo every default. */
export function withDefaults(written: unknown): unknown {
  const data = withDependentDefaults(written);
  if (!isMapping(data) || !isMapping(data['sweep'])) return withOmittedSettings(data, written);
  const { sweep: _, fromFiles, ...resolved } = experimentSchema.safeParse(data).data ?? {};
  const changes = Object.fromEntries([
    ...filledIn(written, resolved, []),
    ...replaced(written, data, []),
  ]);
  return { ...data, fromFiles: { notes: [], ...fromFiles, written: changes } };
}

/** The inverse of `withDefaults` and of the schema's defaults. */
export function asWritten(data: unknown, written: WrittenSettings = {}): unknown {
  return Object.entries(written).reduce(
    (rest, [name, value]) =>
      value === null
        ? withoutField(rest, name.split('.'))
        : valueAt(setAt(rest, name, value), ['value']),
    data,
  );
}

/** Lists the words that stand for other values, such as `f: max`. */
function replaced(written: unknown, resolved: unknown, path: Path): (readonly [string, unknown])[] {
  if (Object.is(written, resolved)) return [];
  if (!isMapping(written)) return [[path.join('.'), written]];
  return Object.entries(written).flatMap(([key, value]) =>
    replaced(value, valueAt(resolved, [key]), [...path, key]),
  );
}

function filledIn(written: unknown, resolved: unknown, path: Path): (readonly [string, unknown])[] {
  if (written === undefined) return resolved === undefined ? [] : [[path.join('.'), null]];
  if (typeof written !== 'object' || typeof resolved !== 'object' || resolved === null) return [];
  return Object.entries(resolved).flatMap(([key, value]) =>
    filledIn(valueAt(written, [key]), value, [...path, key]),
  );
}

/** Whether a setting has the schema's default, or the default that follows from the other settings. */
export function hasDefaultValue(config: unknown, name: string): boolean {
  const path = name.split('.');
  const value = valueAt(config, path);
  if (value === undefined) return true;
  const isIn = (data: unknown): boolean =>
    isSameJson(value, valueAt(experimentSchema.safeParse(data).data, path));
  const rest = withoutField(config, path);
  return isIn(rest) || isIn(withDependentDefaults(rest));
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
