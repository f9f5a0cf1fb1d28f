/** Checked array access. Unlike `list[i] ?? 0`, it can't turn a wrong index into a plausible number. */
import { InvariantError } from './errors.ts';

/** @throws {InvariantError} if the list has no item at this index. Negative indices don't count from the end. */
export function itemAt<T>(list: ArrayLike<T>, index: number): T {
  const item = list[index];
  if (item === undefined)
    throw new InvariantError(`No item at index ${index} in a list of length ${list.length}`);
  return item;
}
