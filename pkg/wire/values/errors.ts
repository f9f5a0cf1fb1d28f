/**
 * Packs and unpacks errors. The built-in classes are preserved; any other subclass becomes an Error with the same
 * name. The cause, the stack and own enumerable properties (`code`, `errno`) are kept.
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

/** The properties to pack. The name comes first, so that a reader can choose the class before it reads on. */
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

/** An error of the built-in class with this name, or else a plain Error, to be filled by `setErrorProperty`. */
export function createEmptyError(name: unknown): Error {
  return BUILT_IN_ERRORS.get(name)?.() ?? new Error();
}

/** @throws {LabError} `ERR_BAD_VALUE` if the name, message or stack is not a string. */
export function setErrorProperty(error: Error, [key, value]: PropertyEntry, path: ValuePath): void {
  if (STRING_KEYS.includes(key) && typeof value !== 'string') {
    throw badValueError(path, `the ${key} of an error is a text`);
  }
  if (key === 'name' && error.name === value) return;
  const enumerable = !NON_ENUMERABLE_KEYS.includes(key);
  Object.defineProperty(error, key, { value, enumerable, writable: true, configurable: true });
}
