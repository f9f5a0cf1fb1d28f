/** Transactions in the form that the checkers use: the parsed `txn` operations of a history. */
import type { BigJson } from '../../../json.ts';
import { callsOf, type OperationHistory, type Op } from '../../history.ts';
import { jsonKeyOf, jsonListOf, type ValueKey } from '../values.ts';

/** One step of a transaction. A write is `append` or `w`. */
export interface MicroOp {
  readonly isRead: boolean;
  readonly key: BigJson;
  /** The value written or read; null if the read has no reply. */
  readonly value: BigJson;
}

export interface Transaction {
  /** The number of the transaction, from 0, in order of invocation. */
  readonly number: number;
  /** Its name in explanations, which gives its position in the history: `T12`. */
  readonly name: string;
  /** `fail`: it certainly did not happen. `info`: unknown. */
  readonly type: 'ok' | 'fail' | 'info';
  /** Its completion, or its invocation if there is none. */
  readonly op: Op;
  /** The positions of its invocation and completion in the history. */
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

/** Written values are taken from the request, and read values from the reply. */
function parseMicroOp(requested: BigJson, answered: BigJson | undefined): MicroOp {
  const [f, key = null, written = null] = jsonListOf(requested);
  const [, , read = null] = jsonListOf(answered);
  return { isRead: f === 'r', key, value: f === 'r' ? read : written };
}

/** A map whose entries are found by a key and a value, for example for the writer of a value. */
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

/** The reads of successful transactions. What other transactions read is unknown. */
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

/** The writer of each value. */
export function writersIn(transactions: readonly Transaction[]): KeyValueIndex<Transaction> {
  const writers = new KeyValueIndex<Transaction>();
  for (const transaction of transactions) {
    for (const { isRead, key, value } of transaction.microOps) {
      if (!isRead) writers.set(key, value, transaction);
    }
  }
  return writers;
}

/** Writes that the same transaction has overwritten, which no other transaction should see. */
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
