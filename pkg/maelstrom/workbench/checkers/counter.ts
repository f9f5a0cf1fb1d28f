/**
 * The checker of pn-counter and g-counter. Every final read must be the sum of all adds that certainly
 * happened and any subset of those that may have happened. Source: Maelstrom, `workload/pn_counter.clj`.
 */
import type { BigJson } from '../../json.ts';
import type { OperationHistory, Op } from '../history.ts';
import type { CheckResult } from '../verdict.ts';
import { opToJson } from './values.ts';

/** All integers from the first to the second, inclusive. */
type Range = readonly [least: number, greatest: number];

/**
 * Reads outside the acceptable ranges are errors. Without a final read the result is valid, as in Maelstrom.
 */
export function checkCounter(history: OperationHistory): CheckResult {
  const acceptable = acceptableSums(history);
  const reads = history.filter(({ final, type, f }) => final && type === 'ok' && f === 'read');
  const errors = reads.filter(({ value }) => !contains(acceptable, value));
  return {
    'valid?': errors.length === 0,
    errors: errors.length === 0 ? null : errors.map(opToJson),
    'final-reads': reads.map(({ value }) => value),
    acceptable,
  };
}

/** The sums of all adds that ended with `ok` and every subset of those that ended with `info`. */
function acceptableSums(history: OperationHistory): readonly Range[] {
  const adds = history.filter(({ f }) => f === 'add');
  const certain = adds
    .filter(({ type }) => type === 'ok')
    .reduce((sum, op) => sum + deltaOf(op), 0);
  let sums: readonly Range[] = [[certain, certain]];
  for (const op of adds) {
    if (op.type !== 'info') continue;
    const delta = deltaOf(op);
    sums = mergeRanges([...sums, ...sums.map(([a, b]): Range => [a + delta, b + delta])]);
  }
  return sums;
}

/** The delta of an add. The workload sends only integers. */
function deltaOf({ value }: Op): number {
  return typeof value === 'number' ? value : 0;
}

/** Merges overlapping and adjacent ranges, and sorts them. */
function mergeRanges(ranges: readonly Range[]): readonly Range[] {
  const result: Range[] = [];
  for (const [least, greatest] of ranges.toSorted(([a], [b]) => a - b)) {
    const last = result.at(-1);
    if (last === undefined || least > last[1] + 1) result.push([least, greatest]);
    else result[result.length - 1] = [last[0], Math.max(last[1], greatest)];
  }
  return result;
}

function contains(ranges: readonly Range[], value: BigJson): boolean {
  if (typeof value !== 'number' || !Number.isInteger(value)) return false;
  return ranges.some(([least, greatest]) => least <= value && value <= greatest);
}
