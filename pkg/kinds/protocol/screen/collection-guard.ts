/**
 * In an ordinary run, an invariant can treat a Set or Map as an array of its items (`collection-views.ts`). A live one
 * would look empty instead, as in `JSON.stringify(set)`, so screening runs in realms of its own that notice such uses.
 */
import { types as is } from 'node:util';
import { propertiesOf } from '../../../core/json.ts';
import { memoizeWeakly } from '../../../core/memoize.ts';
import { Realm } from '../../../user-code/sandbox/realm.ts';

/** How many times any code has treated a collection as an array. */
let uses = 0;

export function arrayUsesOfCollections(): number {
  return uses;
}

/** Returns equivalent code whose realm is guarded, unless the protocol has no collections. */
export function withCollectionGuard(code: string, protocol: string): string {
  if (!hasCollections(Realm.of(protocol))) return code;
  const own = variantOf(Realm.of(code));
  guard(Realm.of(own));
  return own;
}

const hasCollections = memoizeWeakly(({ code }: Realm) => /\b(?:Set|Map)\b/.test(code));

/** Reuses the string, because looking up a new one would hash all of the code again. */
const variantOf = memoizeWeakly(({ code }: Realm) => `${code}\n`);

const guard = memoizeWeakly((realm: Realm) => {
  const prototypeOf = (name: string): object =>
    propertiesOf(propertiesOf(realm.builtIn(name))['prototype']);
  for (const name of ['Set', 'Map'])
    for (const key of ['0', 'length', 'toJSON', Symbol.isConcatSpreadable, Symbol.toPrimitive])
      Reflect.defineProperty(prototypeOf(name), key, { get: () => void (uses += 1) });
  for (const key of ['keys', 'values', 'entries'])
    watch(propertiesOf(realm.builtIn('Object')), key, ([value]) => isCollection(value));
  for (const key of ['flat', 'flatMap'])
    watch(
      prototypeOf('Array'),
      key,
      (_, result) => Array.isArray(result) && result.some(isCollection),
    );
  return true;
});

function watch(
  owner: object,
  key: string,
  isUse: (args: readonly unknown[], result: unknown) => boolean,
): void {
  const method = Reflect.get(owner, key);
  Reflect.set(owner, key, function (this: unknown, ...args: unknown[]): unknown {
    const result: unknown = Reflect.apply(method, this, args);
    if (isUse(args, result)) uses += 1;
    return result;
  });
}

const isCollection = (value: unknown): boolean => is.isSet(value) || is.isMap(value);
