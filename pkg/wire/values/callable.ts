/** A type and a type guard for functions with an unknown signature. */

/** Any function or class. */
export type Callable = (...args: unknown[]) => unknown;

export function isCallable(value: unknown): value is Callable {
  return typeof value === 'function';
}
