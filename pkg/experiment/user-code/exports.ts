/** Reads the exports of a user's file, and checks for mistakes that would otherwise be silently ignored. */
import { distance } from 'fastest-levenshtein';
import { LabError } from '../../core/errors.ts';
import { Realm } from '../../user-code/sandbox/realm.ts';
import { asRecord } from '../../wire/schema.ts';

/** What a user's file is expected to export. */
export interface ExportShape {
  /** The functions that Murmuration calls. */
  readonly handlers: readonly string[];
  /** The other exports that Murmuration reads. */
  readonly others: readonly string[];
  /** At least one of these must be exported. */
  readonly oneRequired: readonly string[];
  /** A minimal default export, for error messages. */
  readonly example: string;
  /** The names of exports that have no effect in this kind of user file, because they belong in another kind. */
  readonly unsupported?: readonly string[];
}

/** Caches exports, because a search plans thousands of runs and each bundle evaluation starts a watchdog thread. */
const evaluated = new WeakMap<Realm, Readonly<Record<string, unknown>>>();

/**
 * Evaluates a bundle and returns its exports.
 * @throws {LabError} `ERR_PROTOCOL` if evaluation fails or the exports don't match `shape`.
 */
export function exportsOf(
  code: string,
  file: string,
  shape: ExportShape,
): Readonly<Record<string, unknown>> {
  const { handlers, others, example } = shape;
  const realm = Realm.of(code);
  let parts: Readonly<Record<string, unknown>>;
  try {
    const exported = evaluated.get(realm) ?? realm.loadWithTimeLimit();
    if (typeof exported === 'function')
      throw new Error(
        'export default must be an object, but got a function. For a class, export an instance, as in: export default new MyProtocol()',
      );
    parts = asRecord(exported, 'export default');
    evaluated.set(realm, parts);
  } catch (error) {
    const { text, where } = realm.describe(error);
    throw protocolError(`${where ?? file}: ${text}`);
  }
  const known = [...handlers, ...others];
  // Look up known names directly, because `Object.keys` misses inherited methods if the export is a class instance.
  const inherited = [...known, ...(shape.unsupported ?? [])].filter((name) => name in parts);
  const names = [...new Set([...Object.keys(parts), ...inherited])];
  for (const name of names) {
    // Unknown exports are allowed because handlers may use them. We only reject likely misspellings of known exports.
    const intended = known.includes(name) ? undefined : intendedName(name, known);
    if (intended !== undefined && !names.includes(intended)) {
      throw protocolError(`${file}: "${name}" is never called. Did you mean "${intended}"?`);
    }
  }
  if (!shape.oneRequired.some((name) => names.includes(name))) {
    const found = names.length === 0 ? 'no exports' : names.join(', ');
    throw protocolError(`${file}: Expected export default ${example}, but found ${found}`);
  }
  const ignored = names.find((name) => shape.unsupported?.includes(name));
  if (ignored !== undefined) {
    throw protocolError(
      `${file}: "${ignored}" has no effect in this file. Supported exports: ${known.join(', ')}.`,
    );
  }
  for (const name of handlers) {
    const type = typeof parts[name];
    if (type === 'undefined' || type === 'function') continue;
    const got = parts[name] === null ? 'null' : `${type === 'object' ? 'an' : 'a'} ${type}`;
    throw protocolError(`${file}: "${name}" must be a function, but got ${got}`);
  }
  return parts;
}

function protocolError(text: string): LabError {
  return new LabError('ERR_PROTOCOL', text);
}

/** Guesses which known export the user meant, such as `message` for `onMessage`. */
function intendedName(name: string, known: readonly string[]): string | undefined {
  const bare = name
    .replace(/^(?:on|handle)_?(?=[A-Z_])/, '')
    .replace(/^_/, '')
    .toLowerCase();
  return known.find((part) => distance(bare, part) <= 1);
}
