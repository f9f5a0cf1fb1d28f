/**
 * Converts untrusted plain data back to the original values, such as Maps and errors. It's the inverse of `packCopy`.
 *
 * Data without markers is returned as is. Memory is allocated only for the data actually received, never for a size
 * that the sender claims. Only the functions in `FunctionPort` are ever called. Containers are created empty and filled
 * in later, so that the entries in the table of shared objects (see `pack.ts`) can refer to each other.
 */
import { unpackBytes } from './bytes.ts';
import { createEmptyError, setErrorProperty } from './errors.ts';
import { unpackNative, unpackSource, unpackStub } from './functions.ts';
import type { ValueOptions } from './options.ts';
import { ROOT_PATH, badValueError, type ValuePath } from './value-path.ts';
import { LEVELS_READ_MAX, MARKER_KEY, isPlainObject } from './plain.ts';
import { unpackBigInt, unpackNumber, unpackText } from './primitives.ts';
import { type UnknownRecord, isArray, setField } from '../../core/json.ts';

/**
 * @param plain The data to unpack. It's never modified, and it's returned as is if it contains no markers.
 * @throws {LabError} `ERR_BAD_VALUE` if the data is malformed, or `ERR_CODE_REFUSED` for a function that the options
 *   don't allow. Both errors include the path within the plain data.
 */
export function unpack(plain: unknown, options: ValueOptions = {}): unknown {
  return isUnmarked(plain, 0) ? plain : new Unpacker(options).unpack(plain);
}

/** Whether the data needs no unpacking: it has no marker, is well-formed, and is not nested too deeply. */
function isUnmarked(plain: unknown, level: number): boolean {
  if (typeof plain !== 'object' || plain === null) return isPrimitive(plain);
  if (level >= LEVELS_READ_MAX) return false;
  if (isArray(plain)) {
    for (const item of plain) if (!isUnmarked(item, level + 1)) return false;
    return true;
  }
  if (!isPlainObject(plain)) return false;
  for (const key in plain) {
    if (key === MARKER_KEY || !isUnmarked(plain[key], level + 1)) return false;
  }
  return true;
}

function isPrimitive(plain: unknown): boolean {
  const type = typeof plain;
  return type === 'string' || type === 'number' || type === 'boolean' || plain === null;
}

/** A newly created value. A container stays empty until `fill` is called. */
interface Shell {
  readonly value: unknown;
  readonly fill?: () => void;
}

class Unpacker {
  readonly #options: ValueOptions;
  /** The shared objects, which `same` markers refer to by index. Containers may not be filled in yet. */
  #table: readonly unknown[] = [];
  #level = 0;

  constructor(options: ValueOptions) {
    this.#options = options;
  }

  unpack(plain: unknown): unknown {
    if (!isPlainRecord(plain) || plain[MARKER_KEY] !== 'graph') return this.#read(plain, ROOT_PATH);
    const table = asArray(plain['v'], ROOT_PATH);
    if (table.length === 0) throw badValueError(ROOT_PATH, 'The object table is empty');
    const shells = table.map((item, key) => this.#createShell(item, { parent: ROOT_PATH, key }));
    this.#table = shells.map(({ value }) => value);
    for (const { fill } of shells) fill?.();
    return this.#table[0];
  }

  #read(plain: unknown, path: ValuePath): unknown {
    if (isPrimitive(plain)) return plain;
    if (this.#level >= LEVELS_READ_MAX) {
      throw badValueError(path, `The value is nested more than ${LEVELS_READ_MAX} levels deep`);
    }
    this.#level++;
    const { value, fill } = this.#createShell(plain, path);
    fill?.();
    this.#level--;
    return value;
  }

  #createShell(plain: unknown, path: ValuePath): Shell {
    if (isPrimitive(plain)) return { value: plain };
    if (isArray(plain)) {
      const items: unknown[] = [];
      return { value: items, fill: () => this.#readEach(plain, path, (item) => items.push(item)) };
    }
    if (!isPlainRecord(plain)) throw badValueError(path, 'Expected plain data');
    if (Object.hasOwn(plain, MARKER_KEY))
      return this.#markerShell(plain[MARKER_KEY], plain['v'], path);
    return this.#objectShell({}, Object.entries(plain), path);
  }

  #markerShell(kind: unknown, content: unknown, path: ValuePath): Shell {
    switch (kind) {
      case 'set': {
        const set = new Set();
        const items = asArray(content, path);
        return { value: set, fill: () => this.#readEach(items, path, (item) => set.add(item)) };
      }
      case 'map': {
        const map = new Map();
        const pairs = asPairs(content, path);
        return { value: map, fill: () => this.#readPairs(pairs, path, (k, v) => map.set(k, v)) };
      }
      case 'object':
        return this.#objectShell({}, asPairs(content, path), path);
      case 'bare':
        return this.#objectShell(Object.create(null), asPairs(content, path), path);
      case 'error':
        return this.#errorShell(asPairs(content, path), path);
      default:
        return { value: this.#readLeaf(kind, content, path) };
    }
  }

  #objectShell(object: Record<string, unknown>, pairs: readonly Pair[], path: ValuePath): Shell {
    const put = (key: string, value: unknown) => setField(object, key, value);
    return { value: object, fill: () => this.#readFields(pairs, path, put) };
  }

  #errorShell(pairs: readonly Pair[], path: ValuePath): Shell {
    const error = createEmptyError(pairs.find(([key]) => key === 'name')?.[1]);
    const put = (key: string, value: unknown) => setErrorProperty(error, [key, value], path);
    return { value: error, fill: () => this.#readFields(pairs, path, put) };
  }

  /** Reads a marker that is not a container. */
  #readLeaf(kind: unknown, content: unknown, path: ValuePath): unknown {
    switch (kind) {
      case 'undefined':
        return undefined;
      case 'number':
        return unpackNumber(content, path);
      case 'bigint':
        return unpackBigInt(content, path);
      case 'text':
        return unpackText(content, path);
      case 'date':
        return unpackDate(content, path);
      case 'regexp':
        return this.#readRegExp(asArray(content, path), path);
      case 'bytes':
        return unpackBytes(content, path);
      case 'function':
        return unpackSource(this.#readString(content, path), this.#options.functions, path);
      case 'native':
        return unpackNative(content, this.#options.functions, path);
      case 'stub':
        return unpackStub(content, this.#options.functions, path);
      case 'same':
        return this.#tableEntry(content, path);
      default:
        throw badValueError(path, 'Unknown marker kind');
    }
  }

  #tableEntry(index: unknown, path: ValuePath): unknown {
    if (typeof index === 'number' && Object.hasOwn(this.#table, index)) return this.#table[index];
    throw badValueError(path, "The reference doesn't match any entry in the object table");
  }

  #readRegExp([source, flags, lastIndex]: readonly unknown[], path: ValuePath): RegExp {
    const index = this.#read(lastIndex, path);
    if (typeof flags !== 'string' || typeof index !== 'number') {
      throw badValueError(
        path,
        'A regular expression must be encoded as [source, flags, lastIndex]',
      );
    }
    const text = this.#readString(source, path);
    try {
      return Object.assign(new RegExp(text, flags), { lastIndex: index });
    } catch (error) {
      throw badValueError(path, 'Invalid regular expression', error);
    }
  }

  #readString(plain: unknown, path: ValuePath): string {
    const text = this.#read(plain, path);
    if (typeof text !== 'string') throw badValueError(path, 'Expected a string');
    return text;
  }

  #readEach(items: readonly unknown[], parent: ValuePath, put: (item: unknown) => void): void {
    for (const [key, item] of items.entries()) put(this.#read(item, { parent, key }));
  }

  #readPairs(
    pairs: readonly Pair[],
    parent: ValuePath,
    put: (key: unknown, value: unknown) => void,
  ): void {
    for (const [key, [first, second]] of pairs.entries()) {
      put(this.#read(first, { parent, key }), this.#read(second, { parent, key }));
    }
  }

  #readFields(
    pairs: readonly Pair[],
    parent: ValuePath,
    put: (key: string, value: unknown) => void,
  ): void {
    for (const [first, second] of pairs) {
      const key = this.#readString(first, parent);
      put(key, this.#read(second, { parent, key }));
    }
  }
}

type Pair = readonly [unknown, unknown];

function asPairs(value: unknown, path: ValuePath): Pair[] {
  return asArray(value, path).map((pair, key) => {
    const [first, second, ...more] = asArray(pair, { parent: path, key });
    if (second === undefined || more.length > 0) {
      throw badValueError({ parent: path, key }, 'Expected a key-value pair');
    }
    return [first, second];
  });
}

function asArray(value: unknown, path: ValuePath): readonly unknown[] {
  if (!isArray(value)) throw badValueError(path, 'Expected an array');
  return value;
}

function isPlainRecord(value: unknown): value is UnknownRecord {
  return typeof value === 'object' && value !== null && isPlainObject(value);
}

function unpackDate(content: unknown, path: ValuePath): Date {
  if (content === null) return new Date(NaN);
  if (typeof content !== 'number') throw badValueError(path, 'A date must be encoded as a number');
  return new Date(content);
}
