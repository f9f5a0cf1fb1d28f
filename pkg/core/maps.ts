/** Helpers for maps. */

/** Like `Map.groupBy`, but its type says that no group is empty. */
export function groupBy<T, Key>(
  items: Iterable<T>,
  keyOf: (item: T) => Key,
): Map<Key, [T, ...T[]]> {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return Map.groupBy(items, (item) => keyOf(item)) as Map<Key, [T, ...T[]]>;
}

/** Like `Map.prototype.getOrInsertComputed`, which some of the browsers that show our pages lack. */
export function getOrInsert<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

/** Deletes the oldest entries until at most `sizeMax` remain. */
export function dropOldest<Key>(map: Map<Key, unknown>, sizeMax: number): void {
  if (map.size <= sizeMax) return;
  for (const key of map.keys()) {
    map.delete(key);
    if (map.size <= sizeMax) return;
  }
}

/** Sets an entry and makes it the newest. If the map then exceeds `sizeMax`, the oldest entry is deleted. */
export function setBounded<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  value: Value,
  sizeMax: number,
): void {
  map.delete(key);
  map.set(key, value);
  dropOldest(map, sizeMax);
}

/** Returns a new object with the same keys and transformed values. */
export function mapValues<A, B>(
  record: Readonly<Record<string, A>>,
  change: (value: A, key: string) => B,
): Record<string, B> {
  return Object.fromEntries(
    Object.entries(record).map(([key, value]) => [key, change(value, key)]),
  );
}
