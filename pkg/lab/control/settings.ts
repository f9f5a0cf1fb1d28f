/**
 * The master decides what the nodes do. A setting on the command line of a node is either about the node's own
 * connections, or must be the master's too: it would be ignored otherwise.
 */
import { parsePath } from '../../config/overrides.ts';
import { valueAt } from '../../experiment/schema/problem.ts';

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

function textAt(config: object, path: string): string {
  // The paths of files differ between machines.
  return JSON.stringify(valueAt(config, parsePath(path) ?? []) ?? null, (_, value: unknown) =>
    typeof value === 'string' ? value.replace(/^(?:[A-Z]:)?[/\\].*[/\\]/, '') : value,
  );
}
