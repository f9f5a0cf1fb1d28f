/** Keeps the size of a `Map` bounded. */

/** Adds or moves an entry to the end of a map. Above the limit, the oldest entry is removed. */
export function setBounded<K, V>(
  map: Map<K, V>,
  [key, value]: readonly [key: K, value: V],
  sizeMax: number,
): void {
  map.delete(key);
  map.set(key, value);
  if (map.size <= sizeMax) return;
  for (const first of map.keys()) {
    map.delete(first);
    return;
  }
}
