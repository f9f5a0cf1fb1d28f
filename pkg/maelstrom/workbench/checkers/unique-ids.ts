/** Checks that no ID was generated twice. Source: `jepsen.checker/unique-ids`. */
import type { BigJson } from '../../json.ts';
import type { OperationHistory } from '../history.ts';
import type { CheckResult } from '../verdict.ts';
import { compareValues, jsonKeyOf, textOrJson } from './values.ts';
import { groupBy } from '../../../core/maps.ts';

/** The maximum number of duplicates listed in the result. The most frequent ones are kept. */
const LISTED_MAX = 48;

/** Checks for duplicate IDs. The result's `range` holds the lowest and highest IDs, with numbers before strings. */
export function checkUniqueIds(history: OperationHistory): CheckResult {
  const generates = history.filter(({ f }) => f === 'generate');
  const ids = generates.filter(({ type }) => type === 'ok').map(({ value }) => value);
  const duplicates = [...groupBy(ids, jsonKeyOf).values()]
    .filter((copies) => copies.length > 1)
    .map((copies) => ({ id: copies[0], times: copies.length }));
  const listed = duplicates
    .toSorted((a, b) => b.times - a.times)
    .slice(0, LISTED_MAX)
    .toSorted((a, b) => compareValues(a.id, b.id));
  return {
    'valid?': duplicates.length === 0,
    'attempted-count': generates.filter(({ type }) => type === 'invoke').length,
    'acknowledged-count': ids.length,
    'duplicated-count': duplicates.length,
    duplicated: Object.fromEntries(listed.map(({ id, times }) => [textOrJson(id), times])),
    range: rangeOf(ids),
  };
}

function rangeOf(ids: readonly BigJson[]): readonly BigJson[] {
  let [least, greatest] = [ids[0] ?? null, ids[0] ?? null];
  for (const id of ids) {
    if (compareValues(id, least) < 0) least = id;
    if (compareValues(id, greatest) > 0) greatest = id;
  }
  return [least, greatest];
}
