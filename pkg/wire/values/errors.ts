/**
 * Packs and unpacks errors. Built-in error classes are preserved, and any other subclass becomes an Error with the same
 * name. The cause, the stack, and own enumerable properties (such as `code` and `errno`) are also preserved.
 */
import { badValueError, type ValuePath } from './value-path.ts';

/** The name and value of a property. */
export type PropertyEntry = readonly [key: string, value: unknown];

const STRING_KEYS: readonly string[] = ['name', 'message', 'stack'];

const NON_ENUMERABLE_KEYS: readonly string[] = [...STRING_KEYS, 'cause', 'errors'];

const BUILT_IN_ERRORS: ReadonlyMap<unknown, () => Error> = new Map<unknown, () => Error>([
  ...[TypeError, RangeError, SyntaxError, ReferenceError, EvalError, URIError].map(
    (BuiltIn): [string, () => Error] => [BuiltIn.name, () => new BuiltIn()],
  ),
  ['AggregateError', () => new AggregateError([])],
]);

/** Returns the error properties to pack. The name comes first, so that the receiver can choose the class up front. */
export function entriesOfError(error: Error): PropertyEntry[] {
  const entries: PropertyEntry[] = [
    ['name', error.name],
    ['message', error.message],
    ['stack', error.stack],
  ].map(([key, value]) => [String(key), String(value)]);
  if ('cause' in error) entries.push(['cause', error.cause]);
  if (error instanceof AggregateError) entries.push(['errors', error.errors]);
  return [
    ...entries,
    ...Object.entries(error).filter(([key]) => !NON_ENUMERABLE_KEYS.includes(key)),
  ];
}

/** Creates an empty error for `setErrorProperty` to fill in. Uses `Error` if `name` isn't a built-in error class. */
export function createEmptyError(name: unknown): Error {
  return BUILT_IN_ERRORS.get(name)?.() ?? new Error();
}

/** @throws {LabError} `ERR_BAD_VALUE` if the name, message, or stack isn't a string. */
export function setErrorProperty(error: Error, [key, value]: PropertyEntry, path: ValuePath): void {
  if (STRING_KEYS.includes(key) && typeof value !== 'string') {
    throw badValueError(path, `An error's ${key} must be a string`);
  }
  if (key === 'name' && error.name === value) return;
  const enumerable = !NON_ENUMERABLE_KEYS.includes(key);
  Object.defineProperty(error, key, { value, enumerable, writable: true, configurable: true });
}
