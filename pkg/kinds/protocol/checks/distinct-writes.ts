/**
 * Decides linearizability without a search if every write has its own value (Gibbons and Korach, "Testing shared
 * memories", 1997). A write and the reads of its value must then be adjacent, so an order exists unless a read precedes
 * its write, or two of those groups each have to precede the other.
 */
import { itemAt } from '../../../core/item-at.ts';
import type { RegisterCall } from '../../../checkers/register-search.ts';

/** A write and the reads of its value. The fields are positions in the history. */
interface ValueGroup {
  readonly written: number;
  firstReturn: number;
  lastInvocation: number;
}

/** Whether the calls are plain reads and writes, and no value is written twice or equals the initial value. */
export function hasDistinctWrites(calls: readonly RegisterCall[], initial: number): boolean {
  const written = [initial, ...calls.flatMap(({ to }) => to ?? [])];
  return (
    calls.every(({ from, to }) => (from === undefined) !== (to === undefined)) &&
    new Set(written).size === written.length
  );
}

/** Whether a history that satisfies `hasDistinctWrites` is linearizable. */
export function canOrderValues(calls: readonly RegisterCall[], initial: number): boolean {
  const groups = new Map<number, ValueGroup>([
    [initial, { written: -1, firstReturn: -1, lastInvocation: -1 }],
  ]);
  for (const { to, invoked, returned = Number.MAX_SAFE_INTEGER } of calls)
    if (to !== undefined)
      groups.set(to, { written: invoked, firstReturn: returned, lastInvocation: invoked });
  for (const { from, invoked, returned } of calls) {
    if (from === undefined || returned === undefined) continue;
    const group = groups.get(from);
    if (group === undefined || returned < group.written) return false;
    group.firstReturn = Math.min(group.firstReturn, returned);
    group.lastInvocation = Math.max(group.lastInvocation, invoked);
  }
  const sorted = [...groups.values()].toSorted((a, b) => a.firstReturn - b.firstReturn);
  return sorted.every((group, place) => {
    for (let i = place + 1; i < sorted.length && mustPrecede(itemAt(sorted, i), group); i++)
      if (mustPrecede(group, itemAt(sorted, i))) return false;
    return true;
  });
}

function mustPrecede(first: ValueGroup, second: ValueGroup): boolean {
  return first.firstReturn < second.lastInvocation;
}
