/** Parses the `txn` operations in a history into the form that the transaction checkers use. */
import type { BigJson } from '../../../json.ts';
import { callsOf, type OperationHistory, type Op } from '../../history.ts';
import { jsonKeyOf, jsonListOf, type ValueKey } from '../values.ts';

/** One step (micro-operation) in a transaction. Both `append` and `w` count as writes. */
export interface MicroOp {
  readonly isRead: boolean;
  readonly key: BigJson;
  /** The value that was written or read. Null for a read that got no response. */
  readonly value: BigJson;
}

export interface Transaction {
  /** The transaction's position in invocation order, starting at 0. */
  readonly number: number;
  /** The name used in explanations, such as `T12`. The number is the transaction's history index. */
  readonly name: string;
  /** `fail` means that the transaction definitely didn't happen, and `info` means that its outcome is unknown. */
  readonly type: 'ok' | 'fail' | 'info';
  /** The completion, or the invocation if the transaction never completed. */
  readonly op: Op;
  /** The history indices of the invocation and the completion. */
  readonly invoked: number;
  readonly completed: number | undefined;
  /** The steps in the request. */
  readonly requested: readonly BigJson[];
  readonly microOps: readonly MicroOp[];
}

export function transactionsOf(history: OperationHistory): readonly Transaction[] {
  return callsOf(history)
    .filter(({ invoke }) => invoke.f === 'txn')
    .map(({ invoke, completion }, number) => {
      const op = completion ?? invoke;
      const type =
        completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
      const answers = type === 'ok' ? jsonListOf(op.value) : [];
      const requested = jsonListOf(invoke.value);
      const microOps = requested.map((step, i) => parseMicroOp(step, answers[i]));
      const [invoked, completed] = [invoke.index, completion?.index];
      return { number, name: `T${op.index}`, type, op, invoked, completed, requested, microOps };
    });
}

/** Takes written values from the request and read values from the response. */
function parseMicroOp(requested: BigJson, answered: BigJson | undefined): MicroOp {
  const [f, key = null, written = null] = jsonListOf(requested);
  const [, , read = null] = jsonListOf(answered);
  return { isRead: f === 'r', key, value: f === 'r' ? read : written };
}

/** A map indexed by key-value pairs. It's used, for example, to look up which transaction wrote a value. */
export class KeyValueIndex<T> {
  readonly #keys = new Map<ValueKey, Map<ValueKey, T>>();

  get(key: BigJson, value: BigJson): T | undefined {
    return this.#keys.get(jsonKeyOf(key))?.get(jsonKeyOf(value));
  }

  set(key: BigJson, value: BigJson, entry: T): void {
    const values = this.#keys.get(jsonKeyOf(key)) ?? new Map<ValueKey, T>();
    this.#keys.set(jsonKeyOf(key), values);
    values.set(jsonKeyOf(value), entry);
  }

  all(): readonly T[] {
    return [...this.#keys.values()].flatMap((values) => [...values.values()]);
  }
}

/** Returns the reads from successful transactions only, because we don't know what other transactions read. */
export function successfulReadsIn(
  transactions: readonly Transaction[],
): readonly (readonly [Transaction, MicroOp])[] {
  return transactions
    .filter(({ type }) => type === 'ok')
    .flatMap((transaction) =>
      transaction.microOps
        .filter(({ isRead }) => isRead)
        .map((microOp) => [transaction, microOp] as const),
    );
}

/** Indexes transactions by the keys and values of the steps that `stepsOf` selects. */
export function indexBySteps(
  transactions: readonly Transaction[],
  stepsOf: (transaction: Transaction) => readonly Pick<MicroOp, 'key' | 'value'>[],
): KeyValueIndex<Transaction[]> {
  const index = new KeyValueIndex<Transaction[]>();
  for (const transaction of transactions) {
    for (const { key, value } of stepsOf(transaction)) {
      index.set(key, value, [...(index.get(key, value) ?? []), transaction]);
    }
  }
  return index;
}

/** Maps each written value to the transaction that wrote it. */
export function writersIn(transactions: readonly Transaction[]): KeyValueIndex<Transaction> {
  const writers = new KeyValueIndex<Transaction>();
  for (const transaction of transactions) {
    for (const { isRead, key, value } of transaction.microOps) {
      if (!isRead) writers.set(key, value, transaction);
    }
  }
  return writers;
}

/** Indexes writes that were overwritten within the same transaction. No other transaction should see them. */
export function intermediateWritesIn(
  transactions: readonly Transaction[],
): KeyValueIndex<Transaction> {
  const intermediate = new KeyValueIndex<Transaction>();
  for (const transaction of transactions) {
    const last = new Map<ValueKey, BigJson>();
    for (const { isRead, key, value } of transaction.microOps) {
      if (isRead) continue;
      const overwritten = last.get(jsonKeyOf(key));
      if (overwritten !== undefined) intermediate.set(key, overwritten, transaction);
      last.set(jsonKeyOf(key), value);
    }
  }
  return intermediate;
}
