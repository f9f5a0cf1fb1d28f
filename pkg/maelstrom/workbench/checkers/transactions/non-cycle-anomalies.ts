/** Finds list and register anomalies that can be detected without a dependency graph. Source: `elle.txn`. */
import type { BigJson, BigJsonObject } from '../../../json.ts';
import { jsonKeyOf, jsonListOf, opToJson, type ValueKey, nilOrJson } from '../values.ts';
import {
  KeyValueIndex,
  type MicroOp,
  type Transaction,
  successfulReadsIn,
  writersIn,
  intermediateWritesIn,
} from './transaction.ts';
import type { Anomaly } from './anomalies.ts';

/** One instance of an anomaly, with structured details and a human-readable explanation. */
export interface AnomalyCase {
  readonly details: BigJsonObject;
  readonly explanation: string;
}

/**
 * Finds transactions that read the same version of a key and then wrote to that key, so that all but one of the
 * updates are lost. Source: `elle.txn/lost-update-cases` and Adya's H-lu.
 */
function lostUpdates(transactions: readonly Transaction[]): readonly AnomalyCase[] {
  const updates = new KeyValueIndex<{ key: BigJson; value: BigJson; by: Transaction[] }>();
  for (const transaction of transactions) {
    if (transaction.type !== 'ok') continue;
    for (const { key, value } of readsBeforeWrites(transaction)) {
      const update = updates.get(key, value) ?? { key, value, by: [] };
      update.by.push(transaction);
      updates.set(key, value, update);
    }
  }
  return updates
    .all()
    .filter(({ by }) => by.length > 1)
    .map(({ key, value, by }) => ({
      details: { key, value, txns: by.map(({ op }) => opToJson(op)) },
      explanation:
        `${by.map(({ name }) => name).join(' and ')} each read key ${nilOrJson(key)} = ${nilOrJson(value)} and then wrote ` +
        `to that key, so none of these transactions saw another's update`,
    }));
}

/** Returns the first read of each key that the transaction read and then wrote. */
function readsBeforeWrites({ microOps }: Transaction): readonly MicroOp[] {
  const read = new Map<ValueKey, MicroOp>();
  const written = new Set<ValueKey>();
  const updated: MicroOp[] = [];
  for (const microOp of microOps) {
    const key = jsonKeyOf(microOp.key);
    const first = read.get(key);
    if (microOp.isRead) {
      if (first === undefined && !written.has(key)) read.set(key, microOp);
    } else if (!written.has(key)) {
      written.add(key);
      if (first !== undefined) updated.push(first);
    }
  }
  return updated;
}

/**
 * Finds responses whose steps don't match the request, such as a read that comes back as a write. We can't tell what
 * such a transaction read, so the other checks would silently ignore it.
 */
function unexpectedSteps(transactions: readonly Transaction[]): readonly AnomalyCase[] {
  return transactions.flatMap((transaction) => {
    const { type, op, requested } = transaction;
    if (type !== 'ok') return [];
    const answered = jsonListOf(op.value);
    const at = requested.findIndex(
      (step, i) => functionOfStep(step) !== functionOfStep(answered[i]),
    );
    const details = { op: opToJson(op), asked: requested };
    if (at >= 0) {
      const answer =
        answered[at] === undefined
          ? 'is missing from the response'
          : `came back as ${nilOrJson(answered[at])}`;
      const explanation =
        `step ${at + 1} of ${transaction.name} (${nilOrJson(requested[at] ?? null)}) ${answer}. ` +
        'Respond with the same steps, replacing only the null in each read';
      return [{ details, explanation }];
    }
    if (answered.length === requested.length) return [];
    const explanation = `${transaction.name}'s request and response have different numbers of steps (${requested.length} and ${answered.length})`;
    return [{ details, explanation }];
  });
}

function functionOfStep(step: BigJson | undefined): ValueKey {
  return jsonKeyOf(jsonListOf(step)[0] ?? null);
}

/** Builds an anomaly case from a single incorrect read. */
export function readCase(
  transaction: Transaction,
  { key, value }: MicroOp,
  explanation: string,
  more: BigJsonObject = {},
): AnomalyCase {
  return {
    details: { op: opToJson(transaction.op), mop: ['r', key, value], ...more },
    explanation,
  };
}

/** Finds the anomalies that lists and registers share. */
export function commonAnomalies(
  transactions: readonly Transaction[],
  type: 'list' | 'register',
): Map<Anomaly, readonly AnomalyCase[]> {
  const { aborted, garbage } = abortedAndGarbageReads(transactions, type);
  return new Map([
    ['unexpected-steps', unexpectedSteps(transactions)],
    ['G1a', aborted],
    ['G1b', intermediateReads(transactions, type === 'list')],
    ['lost-update', lostUpdates(transactions)],
    ['garbage-read', garbage],
  ]);
}

/** Finds reads that observed another transaction's intermediate state (G1b). */
function intermediateReads(
  transactions: readonly Transaction[],
  isList: boolean,
): readonly AnomalyCase[] {
  const intermediate = intermediateWritesIn(transactions);
  return successfulReadsIn(transactions).flatMap(([transaction, microOp]) => {
    const element = isList ? jsonListOf(microOp.value).at(-1) : microOp.value;
    if (element === undefined) return [];
    const writer = intermediate.get(microOp.key, element);
    if (writer === undefined || writer === transaction) return [];
    const [key, value] = [nilOrJson(microOp.key), nilOrJson(element)];
    const explanation = isList
      ? `${transaction.name} read an intermediate version of key ${key} that ends with ${value}, but ${writer.name} appended that element and then went on to append more`
      : `${transaction.name} read key ${key} = ${value}, a value that ${writer.name} wrote and then overwrote`;
    const details = { ...(isList && { element }), writer: opToJson(writer.op) };
    return [readCase(transaction, microOp, explanation, details)];
  });
}

/** Finds reads of values that a failed transaction wrote (G1a) or that were never written (garbage reads). */
function abortedAndGarbageReads(
  transactions: readonly Transaction[],
  type: 'list' | 'register',
): Readonly<Record<'aborted' | 'garbage', readonly AnomalyCase[]>> {
  const isList = type === 'list';
  const writers = writersIn(transactions);
  const aborted: AnomalyCase[] = [];
  const garbage: AnomalyCase[] = [];
  for (const [transaction, microOp] of successfulReadsIn(transactions)) {
    const { key, value } = microOp;
    if (value === null) continue;
    for (const element of isList ? jsonListOf(value) : [value]) {
      const writer = writers.get(key, element);
      const details = isList ? { element } : {};
      const saw = isList
        ? `${transaction.name}'s read of key ${nilOrJson(key)} included the element ${nilOrJson(element)}`
        : `${transaction.name} read key ${nilOrJson(key)} = ${nilOrJson(value)}`;
      if (writer === undefined) {
        const text = `${saw}, which no transaction ${isList ? 'appended' : 'wrote'}`;
        garbage.push(readCase(transaction, microOp, text, details));
      } else if (writer.type === 'fail') {
        const text = `${saw}, which was ${isList ? 'appended' : 'written'} by failed transaction ${writer.name}`;
        const evidence = { ...details, writer: opToJson(writer.op) };
        aborted.push(readCase(transaction, microOp, text, evidence));
      }
    }
  }
  return { aborted, garbage };
}
