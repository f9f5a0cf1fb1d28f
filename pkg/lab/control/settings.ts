/**
 * The master decides what the nodes do. A setting on the command line of a node is either about the node's own
 * connections, or must be the master's too: it would be ignored otherwise.
 */
import { parsePath } from '../../config/overrides.ts';
import { isMapping, valueAt } from '../../experiment/schema/problem.ts';
import { digest } from '../../runtime/digest.ts';
import { count } from '../../core/wording.ts';

/** The fields that a node uses itself. */
const OWN_FIELDS =
  /^(?:master|security|engine|name|sweep|network\.(?:frame|queue)BytesMax|nodes\.(?:\d+\.)?(?:ip|ports?|listen|hosts?))(?:\.|$)/;

/** The fields that these arguments of `--set` give, and that only the master can put into effect. */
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

/** A sentence on the first setting of a node that the master does not have. */
export function settingMismatch(
  id: string,
  settings: Readonly<Record<string, string>>,
  config: object,
): string | undefined {
  const [path, text] =
    Object.entries(settings).find(([name, value]) => value !== textAt(config, name)) ?? [];
  if (path === undefined) return undefined;
  return `${id} was started with ${path} = ${text}, but the master has ${textAt(config, path)}; give the master the same --set`;
}

const VALUE_CHARS_MAX = 60;
const DIFFERENCES_SHOWN = 3;

/** The fields of an experiment that only the master puts into effect. Long values are replaced by a hash. */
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

/**
 * A warning if a node's file differs from the master's experiment. It isn't an error, because the master's `--set`
 * options are a common reason.
 */
export function fileMismatch(
  id: string,
  file: Readonly<Record<string, string>>,
  config: object,
): string | undefined {
  const own = fieldsForMaster(config);
  // The master chooses a seed if the file has none.
  const differences = Object.keys({ ...file, ...own })
    .filter((path) => file[path] !== own[path] && (path !== 'seed' || path in file))
    .map(
      (path) =>
        `${path} is ${file[path] ?? 'unset'} here and ${own[path] ?? 'unset'} on the master`,
    );
  if (differences.length === 0) return undefined;
  const more = differences.length - DIFFERENCES_SHOWN;
  const shown = [
    ...differences.slice(0, DIFFERENCES_SHOWN),
    ...(more > 0 ? [`and ${count(more, 'more difference')}`] : []),
  ];
  return `${id}'s experiment differs from the master's, and the run uses the master's: ${shown.join('; ')}`;
}

function textAt(config: object, path: string): string {
  return textOf(valueAt(config, parsePath(path) ?? []));
}

function textOf(field: unknown): string {
  // The paths of files differ between machines.
  return JSON.stringify(field ?? null, (_, value: unknown) =>
    typeof value === 'string' ? value.replace(/^(?:[A-Z]:)?[/\\].*[/\\]/, '') : value,
  );
}
