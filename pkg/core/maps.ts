/** Helpers for maps. Node 20 lacks `Map.groupBy` and `Map.prototype.getOrInsertComputed`. */

/** The items by key. Keys and items keep their order. */
export function groupBy<T, Key>(
  items: Iterable<T>,
  keyOf: (item: T) => Key,
): Map<Key, [T, ...T[]]> {
  const groups = new Map<Key, [T, ...T[]]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

/** The value for a key, which is created and stored first if the map has none. */
export function getOrInsert<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

/** Deletes the entries that were inserted first, until at most `sizeMax` are left. */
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

/** A new object with the same keys and transformed values. */
export function mapValues<A, B>(
  record: Readonly<Record<string, A>>,
  change: (value: A, key: string) => B,
): Record<string, B> {
  return Object.fromEntries(
    Object.entries(record).map(([key, value]) => [key, change(value, key)]),
  );
}
