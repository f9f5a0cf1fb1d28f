/** A bounded map that evicts the least recently used entry. */
import { dropOldest } from '../../../core/maps.ts';
export class LruMap<V> {
  readonly #entries = new Map<string, V>();
  readonly #sizeMax: number;
  #latest: string | undefined;

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  /** Looks up a key, and marks it as recently used. O(1). */
  get(key: string): V | undefined {
    const value = this.#entries.get(key);
    if (value !== undefined && key !== this.#latest) {
      this.#entries.delete(key);
      this.#entries.set(key, value);
      this.#latest = key;
    }
    return value;
  }

  /** Looks up a key without marking it as used. */
  peek(key: string): V | undefined {
    return this.#entries.get(key);
  }

  /** Adds an entry. The key must not already be in the map. */
  add(key: string, value: V): void {
    this.#entries.set(key, value);
    this.#latest = key;
    dropOldest(this.#entries, this.#sizeMax);
  }

  entries(): Iterable<readonly [key: string, value: V]> {
    return this.#entries;
  }

  values(): Iterable<V> {
    return this.#entries.values();
  }
}
