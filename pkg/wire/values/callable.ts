/** The type of a function whose signature is unknown, and its guard. */

/** Any function or class. */
export type Callable = (...args: unknown[]) => unknown;

export function isCallable(value: unknown): value is Callable {
  return typeof value === 'function';
}
