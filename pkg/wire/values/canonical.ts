/**
 * Converts a value to a canonical string for hashing, so that equal values produce the same string. Equality follows
 * `assert.deepStrictEqual`, which ignores object identity and the order of keys, Map entries, and Set items. For
 * example, a node's ID doesn't depend on whether `ip` or `port` was set first.
 *
 * The encoding distinguishes 0 from -0, `{a: undefined}` from `{}`, a Map from an object, and errors with different
 * stacks. A circular reference is encoded as the number of levels up to its target.
 */
import type { Json } from '../../core/json.ts';
import { assembleParts, keyAt, toPairs, partsOf, type NamedParts, type Parts } from './parts.ts';
import { ROOT_PATH, unencodableError, type ValuePath } from './value-path.ts';
import { LEVELS_MAX, makeMarker } from './plain.ts';
import { packPrimitive } from './primitives.ts';

/** Caps the output size. Shared objects are written once per reference, so the output can grow exponentially. */
const PARTS_MAX = 1_000_000;

/**
 * @throws {LabError} `ERR_UNENCODABLE` if the value can't be serialized, is nested more than 250 levels deep, or has
 *   more than a million parts. `ERR_CODE_REFUSED` if it contains a function.
 */
export function canonicalText(value: unknown): string {
  return JSON.stringify(new CanonicalWriter().write(value, ROOT_PATH));
}

class CanonicalWriter {
  readonly #ancestors: object[] = [];
  #parts = 0;

  write(value: unknown, path: ValuePath): Json {
    if (++this.#parts > PARTS_MAX)
      throw unencodableError(ROOT_PATH, `The value has more than ${PARTS_MAX} elements`);
    if (typeof value !== 'function' && (typeof value !== 'object' || value === null)) {
      return packPrimitive(value, path);
    }
    const up = this.#ancestors.length - this.#ancestors.lastIndexOf(value);
    if (up <= this.#ancestors.length) return makeMarker('up', up);
    if (this.#ancestors.length >= LEVELS_MAX) {
      throw unencodableError(path, `The value is nested more than ${LEVELS_MAX} levels deep`);
    }
    this.#ancestors.push(value);
    const plain = this.#writeParts(partsOf(value, {}, path), path);
    this.#ancestors.pop();
    return plain;
  }

  #writeParts(given: Parts, parent: ValuePath): Json {
    if (given.kind === 'leaf') return given.plain;
    const parts = 'keys' in given ? sortByKey(given) : given;
    const items = parts.items.map((item, i) => this.write(item, { parent, key: keyAt(parts, i) }));
    if (parts.kind === 'set') return makeMarker('set', sortByText(items));
    if (parts.kind === 'map') return makeMarker('map', sortByText(toPairs(items)));
    return assembleParts(parts, items);
  }
}

function sortByKey(fields: NamedParts): NamedParts {
  const order = fields.keys.map((key, i) => ({ key, item: fields.items[i] }));
  order.sort((a, b) => (a.key < b.key ? -1 : 1));
  return {
    kind: fields.kind,
    keys: order.map(({ key }) => key),
    items: order.map(({ item }) => item),
  };
}

/** Sorts by the code units of the JSON text, which gives the same order on every machine. */
function sortByText(items: readonly Json[]): Json[] {
  const order = items.map((item) => ({ item, text: JSON.stringify(item) }));
  order.sort((a, b) => (a.text < b.text ? -1 : 1));
  return order.map(({ item }) => item);
}
