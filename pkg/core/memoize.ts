/** Memoizes a function of an immutable object. Each result is kept until its key is garbage collected. */
export function memoizeWeakly<Key extends object, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const cache = new WeakMap<Key, { readonly value: Value }>();
  return (key) => {
    let found = cache.get(key);
    if (found === undefined) cache.set(key, (found = { value: compute(key) }));
    return found.value;
  };
}
