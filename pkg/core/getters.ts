/** Makes some of a class's getters enumerable properties of an instance, so that `{ ...instance }` includes them. */
export function exposeGetters<T extends object>(instance: T, ...keys: readonly (keyof T)[]): void {
  for (const key of keys) {
    const getter = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(instance), key);
    Object.defineProperty(instance, key, { ...getter, enumerable: true });
  }
}
