/**
 * The checker for `pn-counter` and `g-counter`. Every final read must equal the sum of all acknowledged adds plus any
 * subset of the indefinite ones. Source: Maelstrom, `workload/pn_counter.clj`.
 */
import type { BigJson } from '../../json.ts';
import type { OperationHistory, Op } from '../history.ts';
import type { CheckResult } from '../verdict.ts';
import { opToJson } from './values.ts';

/** An inclusive range of integers. */
type Range = readonly [least: number, greatest: number];

/** Reports final reads outside the acceptable ranges. As in Maelstrom, a history with no final reads is valid. */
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

/** Returns every possible total: the sum of all `ok` adds plus any subset of the `info` adds. */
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

/** Returns the amount that an add operation adds. The workload only sends integers. */
function deltaOf({ value }: Op): number {
  return typeof value === 'number' ? value : 0;
}

/** Sorts the ranges and merges any that overlap or are adjacent. */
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
