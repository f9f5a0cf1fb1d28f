/**
 * Checks transactions that append to and read from lists. Each element is appended only once, so a read reveals the
 * whole history of its key, and the longest read gives the known version order. Source: K. Kingsbury and P. Alvaro,
 * "Elle" (2020), section 4, and `elle.list-append`.
 */
import type { OperationHistory } from '../history.ts';
import type { CheckResult } from '../verdict.ts';
import { type AnomalyCase, readCase, commonAnomalies } from './transactions/non-cycle-anomalies.ts';
import { transactionResult, type TransactionCheckOptions } from './transactions/report.ts';
import {
  transactionsOf,
  writersIn,
  type MicroOp,
  type Transaction,
  successfulReadsIn,
  indexBySteps,
} from './transactions/transaction.ts';
import { type BigJson, jsonText } from '../../json.ts';
import { jsonKeyOf, jsonListOf, opToJson, type ValueKey, nilOrJson } from './values.ts';
import { DependencyGraph, type EdgeReason } from './transactions/dependency-graph.ts';

/** Checks that a history has no anomaly that the consistency models forbid. The result uses Elle's field names. */
export function checkListAppend(
  history: OperationHistory,
  options: TransactionCheckOptions,
): CheckResult {
  const transactions = transactionsOf(history);
  const versions = listVersionsIn(transactions);
  const cases = commonAnomalies(transactions, 'list');
  cases.set('internal', internalReads(transactions));
  cases.set('future-read', futureReads(transactions));
  cases.set('duplicate-elements', duplicateElements(transactions));
  cases.set('incompatible-order', incompatibleOrders(versions.values()));
  cases.set('dirty-update', dirtyUpdates(transactions, versions.values()));
  const graph = listGraph(transactions, versions);
  const findings = { cases, graph, explain: explainListEdge, unknownIfIncomplete: true };
  return transactionResult(transactions, findings, options);
}

// The functions below find anomalies that don't require a dependency graph. Source: `elle.list-append`.

/** Finds reads that contradict earlier reads or appends in the same transaction. */
function internalReads(transactions: readonly Transaction[]): readonly AnomalyCase[] {
  return transactions
    .filter(({ type }) => type === 'ok')
    .flatMap((transaction) => {
      const expected = new Map<ValueKey, ExpectedList>();
      for (const microOp of transaction.microOps) {
        const key = jsonKeyOf(microOp.key);
        const before = expected.get(key);
        if (!microOp.isRead) {
          const { whole, list } = before ?? { whole: false, list: [] };
          expected.set(key, { whole, list: [...list, microOp.value] });
          continue;
        }
        const list = jsonListOf(microOp.value);
        if (before !== undefined && !matchesExpected(list, before)) {
          const explanation =
            `${transaction.name} read key ${nilOrJson(microOp.key)} = ${nilOrJson(list)}, ` +
            `but its own earlier steps require the list to ${before.whole ? 'be' : 'end with'} ${nilOrJson(before.list)}`;
          return [readCase(transaction, microOp, explanation, { expected: before.list })];
        }
        expected.set(key, { whole: true, list });
      }
      return [];
    });
}

/** The list that a transaction expects to read for a key. If `whole` is false, only a suffix is known. */
interface ExpectedList {
  readonly whole: boolean;
  readonly list: readonly BigJson[];
}

function matchesExpected(
  list: readonly BigJson[],
  { whole, list: expected }: ExpectedList,
): boolean {
  const from = list.length - expected.length;
  if (from < 0 || (whole && from > 0)) return false;
  return expected.every((element, i) => jsonKeyOf(element) === jsonKeyOf(list[from + i] ?? null));
}

/** Finds transactions that read an element before they append it. */
function futureReads(transactions: readonly Transaction[]): readonly AnomalyCase[] {
  return successfulReadsIn(transactions).flatMap(([transaction, microOp]) => {
    const seen = new Set(jsonListOf(microOp.value).map(jsonKeyOf));
    const later = transaction.microOps.slice(transaction.microOps.indexOf(microOp) + 1);
    const append = later.find(
      ({ isRead, key, value }) =>
        !isRead && jsonKeyOf(key) === jsonKeyOf(microOp.key) && seen.has(jsonKeyOf(value)),
    );
    if (append === undefined) return [];
    const explanation = `${transaction.name} read the element ${nilOrJson(append.value)} from key ${nilOrJson(append.key)} before its own append of that element`;
    return [readCase(transaction, microOp, explanation, { element: append.value })];
  });
}

/** Finds elements that appear twice in a list even though they were appended only once. */
function duplicateElements(transactions: readonly Transaction[]): readonly AnomalyCase[] {
  return successfulReadsIn(transactions).flatMap(([transaction, microOp]) => {
    const list = jsonListOf(microOp.value);
    const duplicate = list.find(
      (element, i) => list.findIndex((e) => jsonKeyOf(e) === jsonKeyOf(element)) < i,
    );
    if (duplicate === undefined) return [];
    const explanation = `${transaction.name}'s read of key ${nilOrJson(microOp.key)} included the element ${nilOrJson(duplicate)} twice, but that element was only appended once`;
    return [readCase(transaction, microOp, explanation, { duplicates: [duplicate] })];
  });
}

/** Finds pairs of reads of the same key where neither list is a prefix of the other. */
function incompatibleOrders(versions: Iterable<ListVersions>): readonly AnomalyCase[] {
  return [...versions].flatMap(({ key, incompatible }) => {
    if (incompatible === undefined) return [];
    const [a, b] = incompatible;
    const explanation = `key ${nilOrJson(key)} was read as both ${nilOrJson(a)} and ${nilOrJson(b)}, but neither is a prefix of the other`;
    return [{ details: { key, values: [a, b] }, explanation }];
  });
}

/** Finds committed appends that follow an append by a failed transaction. */
function dirtyUpdates(
  transactions: readonly Transaction[],
  versions: Iterable<ListVersions>,
): readonly AnomalyCase[] {
  const writers = writersIn(transactions);
  const cases: AnomalyCase[] = [];
  for (const { key, elements } of versions) {
    let failed: { readonly writer: Transaction; readonly element: BigJson } | undefined;
    for (const element of elements) {
      const writer = writers.get(key, element);
      if (writer === undefined || writer.type === 'info') continue;
      if (writer.type === 'fail') failed ??= { writer, element };
      else if (failed !== undefined) {
        const explanation =
          `${writer.name} appended ${nilOrJson(element)} to key ${nilOrJson(key)} after the element ` +
          `${nilOrJson(failed.element)}, which was appended by failed transaction ${failed.writer.name}`;
        const txns = [opToJson(failed.writer.op), opToJson(writer.op)];
        cases.push({ details: { key, values: [failed.element, element], txns }, explanation });
        failed = undefined;
      }
    }
  }
  return cases;
}

// Dependencies between list transactions. Source: `ww-graph`, `wr-graph`, and `rw-graph` in `elle.list-append`.

/** Represents the state before the first append. Real elements are never null. */
const INITIAL = null;

/** Builds the dependency graph. Transactions that definitely failed get no edges. */
function listGraph(
  transactions: readonly Transaction[],
  versions: ReadonlyMap<ValueKey, ListVersions>,
): DependencyGraph {
  const possible = transactions.filter(({ type }) => type !== 'fail');
  const writers = writersIn(possible);
  const readers = indexBySteps(possible, statesReadBy);
  const graph = new DependencyGraph(transactions.length);
  for (const { number, microOps } of possible) {
    for (const { isRead, key, value } of microOps) {
      if (isRead) {
        const last = jsonListOf(value).at(-1);
        const writer = last === undefined ? undefined : writers.get(key, last);
        if (last !== undefined && writer !== undefined) {
          graph.link(writer.number, number, { relation: 'wr', key, value: last });
        }
        continue;
      }
      const before = elementBefore(versions.get(jsonKeyOf(key)), value);
      const overwritten = before === INITIAL ? undefined : writers.get(key, before);
      const reason = { key, value: before, next: value };
      if (overwritten !== undefined)
        graph.link(overwritten.number, number, { ...reason, relation: 'ww' });
      for (const reader of readers.get(key, before) ?? []) {
        graph.link(reader.number, number, { ...reason, relation: 'rw' });
      }
    }
  }
  return graph;
}

/** Explains why `from` must precede `to`. */
function explainListEdge(
  { relation, key = null, value = null, next = null }: EdgeReason,
  from: string,
  to: string,
): string {
  if (relation === 'wr')
    return `${to} observed ${from}'s append of ${nilOrJson(value)} to key ${nilOrJson(key)}`;
  if (relation === 'rw') {
    return `${from} didn't observe ${to}'s append of ${nilOrJson(next)} to key ${nilOrJson(key)}`;
  }
  return `${from} appended ${nilOrJson(value)} to key ${nilOrJson(key)} before ${to} appended ${nilOrJson(next)}`;
}

/** Returns the list versions that a transaction read, each identified by its key and last element. */
function statesReadBy({ type, microOps }: Transaction): readonly Pick<MicroOp, 'key' | 'value'>[] {
  // Skip transactions that didn't complete successfully, because we don't know what they read.
  if (type !== 'ok') return [];
  return microOps
    .filter(({ isRead }) => isRead)
    .map(({ key, value }) => ({ key, value: jsonListOf(value).at(-1) ?? INITIAL }));
}

/** Returns the element that precedes `element`. If no read saw `element`, returns the last known element. */
function elementBefore(versions: ListVersions | undefined, element: BigJson): BigJson {
  if (versions === undefined) return INITIAL;
  const position = versions.positions.get(jsonKeyOf(element)) ?? versions.elements.length;
  return versions.elements[position - 1] ?? INITIAL;
}

// The order in which elements were appended to each key, as inferred from reads. Source: `elle.list-append`.

interface ListVersions {
  readonly key: BigJson;
  /** The elements in the order they were appended. This is the longest list that was read, without duplicates. */
  readonly elements: readonly BigJson[];
  readonly positions: ReadonlyMap<ValueKey, number>;
  /** Two observed lists where neither is a prefix of the other. Undefined if there's no such pair. */
  readonly incompatible: readonly [readonly BigJson[], readonly BigJson[]] | undefined;
}

/** Returns the version order for each key that has at least one non-empty read. */
function listVersionsIn(transactions: readonly Transaction[]): ReadonlyMap<ValueKey, ListVersions> {
  const read = new Map<ValueKey, { key: BigJson; lists: Map<string, readonly BigJson[]> }>();
  for (const { microOps } of transactions) {
    for (const { isRead, key, value } of microOps) {
      const list = jsonListOf(value);
      if (!isRead || list.length === 0) continue;
      const entry = read.get(jsonKeyOf(key)) ?? { key, lists: new Map() };
      entry.lists.set(jsonText(list), list);
      read.set(jsonKeyOf(key), entry);
    }
  }
  return new Map(
    [...read].map(([name, { key, lists }]) => [name, versionsOfKey(key, [...lists.values()])]),
  );
}

function versionsOfKey(key: BigJson, lists: readonly (readonly BigJson[])[]): ListVersions {
  const byLength = lists.toSorted((a, b) => a.length - b.length);
  const positions = new Map<ValueKey, number>();
  const elements = (byLength.at(-1) ?? []).filter((element) => {
    const isNew = !positions.has(jsonKeyOf(element));
    if (isNew) positions.set(jsonKeyOf(element), positions.size);
    return isNew;
  });
  const at = byLength.findIndex((list, i) => i > 0 && !isPrefix(byLength[i - 1] ?? [], list));
  const [before, after] = [byLength[at - 1], byLength[at]];
  const incompatible = before && after ? ([before, after] as const) : undefined;
  return { key, elements, positions, incompatible };
}

function isPrefix(a: readonly BigJson[], b: readonly BigJson[]): boolean {
  return a.every((element, i) => jsonKeyOf(element) === jsonKeyOf(b[i] ?? null));
}
