/** Caches what is computed from a figure for as long as the figure lives, so that redraws do not repeat the work. */
export function memoizeWeakly<Key extends object, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const cache = new WeakMap<Key, { readonly value: Value }>();
  return (key) => {
    const found = cache.get(key) ?? { value: compute(key) };
    cache.set(key, found);
    return found.value;
  };
}
