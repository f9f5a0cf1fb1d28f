/**
 * Copies a value while checking whether it's already plain data (see `plain.ts`). Most values are, and need no packing.
 * If a value isn't plain, we keep the properties read so far for the packer to reuse. Each property must be read only
 * once, because a getter can have side effects or return a different value each time.
 */
import { type Json, isArray } from '../../core/json.ts';
import { LEVELS_MAX, isPlainKey, isPlainObject, isPlainPrimitive } from './plain.ts';

/** The number of visited objects at which we switch from an array to a set. Below that, an array is faster. */
const LINEAR_SEARCH_MAX = 16;

/** Whether a value is plain data: JSON-safe, with no shared references, and not nested too deeply. */
export function isPlain(value: unknown): value is Json {
  return new PlainCopier().copy(value) !== undefined;
}

export class PlainCopier {
  #plain = true;
  /** The objects visited so far, to detect shared ones. `#copies` holds their copies in the same order. */
  readonly #originals: object[] = [];
  readonly #copies: object[] = [];
  /** A Set of the objects in `#originals`. Created once there are too many of them for a linear search. */
  #originalSet: Set<object> | undefined;
  #lookup: { copyOf: Map<unknown, object>; originalOf: Map<unknown, object> } | undefined;

  /**
   * Copies a value. Call this only once per instance.
   * @returns undefined if the value isn't plain data (see `isPlain`).
   */
  copy(value: unknown): Json | undefined {
    const copy = this.#copyOf(value, 0);
    return this.#isPlain(copy) ? copy : undefined;
  }

  /** Returns a nested object's own properties. Properties that `copy` has already read aren't read again. */
  entriesOf(value: object): [key: string, value: unknown][] {
    const { copyOf, originalOf } = (this.#lookup ??= this.#buildLookup());
    const read = copyOf.get(value);
    return Object.keys(value).map((key) => {
      if (read === undefined || !Object.hasOwn(read, key)) return [key, Reflect.get(value, key)];
      const item: unknown = Reflect.get(read, key);
      return [key, originalOf.get(item) ?? item];
    });
  }

  #isPlain(_copy: unknown): _copy is Json {
    return this.#plain;
  }

  /** Copies a value. If the value isn't plain data, clears `#plain` and returns the original value instead. */
  #copyOf(value: unknown, level: number): unknown {
    if (typeof value !== 'object' || value === null) {
      return isPlainPrimitive(value) ? value : this.#giveUp(value);
    }
    if (level >= LEVELS_MAX || 'toJSON' in value || !this.#visit(value)) return this.#giveUp(value);
    if (isArray(value)) return this.#copyItems(value, level);
    return isPlainObject(value) ? this.#copyFields(value, level) : this.#giveUp(value);
  }

  #copyItems(value: readonly unknown[], level: number): unknown {
    const copy: unknown[] = [...value];
    this.#copies.push(copy);
    let i = 0;
    for (const item of copy) {
      if (typeof item === 'object' && item !== null) {
        copy[i] = this.#copyOf(item, level + 1);
        if (!this.#plain) return value;
      } else if (!isPlainPrimitive(item)) return this.#giveUp(value);
      i += 1;
    }
    return copy;
  }

  #copyFields(value: Readonly<Record<string, unknown>>, level: number): unknown {
    const copy: Record<string, unknown> = {};
    this.#copies.push(copy);
    for (const key in value) {
      if (!isPlainKey(key)) return this.#giveUp(value);
      const item = (copy[key] = value[key]);
      if (typeof item === 'object' && item !== null) {
        copy[key] = this.#copyOf(item, level + 1);
        if (!this.#plain) return value;
      } else if (!isPlainPrimitive(item)) return this.#giveUp(value);
    }
    return copy;
  }

  #giveUp(value: unknown): unknown {
    this.#plain = false;
    return value;
  }

  /** Marks an object as visited. Returns false if it had already been visited. */
  #visit(value: object): boolean {
    if (this.#originalSet === undefined) {
      if (this.#originals.includes(value)) return false;
      if (this.#originals.push(value) > LINEAR_SEARCH_MAX)
        this.#originalSet = new Set(this.#originals);
      return true;
    }
    if (this.#originalSet.has(value)) return false;
    this.#originalSet.add(value);
    this.#originals.push(value);
    return true;
  }

  #buildLookup(): { copyOf: Map<unknown, object>; originalOf: Map<unknown, object> } {
    const [copyOf, originalOf] = [new Map<unknown, object>(), new Map<unknown, object>()];
    for (const [i, copy] of this.#copies.entries()) {
      const original = this.#originals[i] ?? copy;
      copyOf.set(original, copy);
      originalOf.set(copy, original);
    }
    return { copyOf, originalOf };
  }
}
