/**
 * Finds a protocol's changed variables in a separate checks file that imports the same modules. The two bundles can give
 * a variable different names, so we match variables by where they're declared.
 */
import { memoizeWeakly } from '../../core/memoize.ts';
import { Realm } from './realm.ts';

/** @param changed Names from the protocol's bundle, such as `votes`, `<count>[0]`, or `Tally.total`. */
export function namesInChecks(
  changed: readonly string[],
  protocol: string,
  checks: string,
): readonly string[] {
  if (changed.length === 0) return [];
  const [theirs, ours] = [originsIn(Realm.of(protocol)), originsIn(Realm.of(checks))];
  return changed.flatMap((name) => {
    const [variable = ''] = /^(?:<[^>]+>\[\d+\]|[^.[]+)/.exec(name) ?? [];
    const origin = theirs.get(variable);
    return [...ours]
      .filter(([, other]) => origin !== undefined && other === origin)
      .map(([own]) => own + name.slice(variable.length));
  });
}

/** Maps each variable to its file name, line, and column. The folder is left out, because it depends on the bundle. */
const originsIn = memoizeWeakly((realm: Realm): ReadonlyMap<string, string | undefined> => {
  const { names, origins, variables, exported, hidden } = realm.instantiate();
  const places = [
    ...names.map((name, i) => [name, origins[i]] as const),
    ['default', origins[variables().indexOf(exported)]] as const,
    ...hidden.map(
      ({ name, offset }) => [name, offset === undefined ? name : realm.positionOf(offset)] as const,
    ),
  ];
  return new Map(places.map(([name, place]) => [name, place?.replace(/.*\//, '')]));
});
