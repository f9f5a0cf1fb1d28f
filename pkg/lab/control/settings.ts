/**
 * Compares a node's settings with the master's. Nodes get the experiment from the master, so most settings on a node's
 * command line would be silently ignored. We therefore require each setting to match the master's, unless it controls
 * the node's own connections.
 */
import { parsePath } from '../../config/overrides.ts';
import { isMapping, valueAt } from '../../experiment/schema/problem.ts';
import { digest } from '../../runtime/digest.ts';
import { count } from '../../core/wording.ts';

/** Matches the settings that a node takes from its own configuration, rather than from the master. */
const OWN_FIELDS =
  /^(?:master|security|engine|name|sweep|network\.(?:frame|queue)BytesMax|nodes\.(?:\d+\.)?(?:ip|ports?|listen|hosts?))(?:\.|$)/;

/** Returns the settings in these `--set` arguments that only the master can apply. */
export function settingsForMaster(
  config: object,
  sets: readonly string[],
): Readonly<Record<string, string>> {
  const paths = sets.map((set) => parsePath(set.split('=', 1).join('')) ?? []);
  return Object.fromEntries(
    paths
      .filter((path) => !OWN_FIELDS.test(path.join('.')))
      .map((path) => [path.join('.'), textAt(config, path.join('.'))]),
  );
}

/** Describes the first node setting that doesn't match the master's, if any. */
export function settingMismatch(
  id: string,
  settings: Readonly<Record<string, string>>,
  config: object,
): string | undefined {
  const [path, text] =
    Object.entries(settings).find(([name, value]) => value !== textAt(config, name)) ?? [];
  if (path === undefined) return undefined;
  return `${id} was started with ${path} set to ${text}, but on the master it's ${textAt(config, path)}. Pass the same --set option to the master`;
}

const VALUE_CHARS_MAX = 60;
const DIFFERENCES_SHOWN = 3;

/** Returns the experiment settings that only the master applies. Long values are replaced with a hash. */
export function fieldsForMaster(config: object): Readonly<Record<string, string>> {
  const fieldsIn = (value: unknown, path: string): readonly (readonly [string, string])[] => {
    if (OWN_FIELDS.test(path) || path === 'fromFiles' || value === undefined) return [];
    if (isMapping(value) || (path === 'nodes' && Array.isArray(value)))
      return Object.entries(value).flatMap(([key, item]) =>
        fieldsIn(item, path === '' ? key : `${path}.${key}`),
      );
    const text = textOf(value);
    return [
      [
        path,
        text.length > VALUE_CHARS_MAX ? `a long value (hash ${digest(text).slice(0, 8)})` : text,
      ],
    ];
  };
  return Object.fromEntries(fieldsIn(config, ''));
}

/** Returns a warning if a node's experiment differs from the master's. We only warn, because `--set` can cause it. */
export function fileMismatch(
  id: string,
  file: Readonly<Record<string, string>>,
  config: object,
): string | undefined {
  const own = fieldsForMaster(config);
  // Skip the seed if the node's file has none, because the master then chooses one itself.
  const differences = Object.keys({ ...file, ...own })
    .filter((path) => file[path] !== own[path] && (path !== 'seed' || path in file))
    .map(
      (path) =>
        `${path} is ${file[path] ?? 'unset'} on ${id} but ${own[path] ?? 'unset'} on the master`,
    );
  if (differences.length === 0) return undefined;
  const more = differences.length - DIFFERENCES_SHOWN;
  const shown = [
    ...differences.slice(0, DIFFERENCES_SHOWN),
    ...(more > 0 ? [`and ${count(more, 'more difference')}`] : []),
  ];
  return `${id}'s experiment differs from the master's, so the run uses the master's settings: ${shown.join('; ')}`;
}

function textAt(config: object, path: string): string {
  return textOf(valueAt(config, parsePath(path) ?? []));
}

function textOf(field: unknown): string {
  // Compare only file names, because paths differ between machines.
  return JSON.stringify(field ?? null, (_, value: unknown) =>
    typeof value === 'string' ? value.replace(/^(?:[A-Z]:)?[/\\].*[/\\]/, '') : value,
  );
}
