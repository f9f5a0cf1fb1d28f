/** Shorthand for building transaction histories, and simulated stores with different isolation levels. */
import type { BigJson } from '../../../pkg/maelstrom/json.ts';
import type { Random } from '../../../pkg/core/random.ts';
import type { OperationHistory } from '../../../pkg/maelstrom/workbench/history.ts';
import { historyOf, type Step } from './histories.ts';

/**
 * Parses micro-operations. `r x 1` reads 1 from key x, `r x 1,2` reads a list, and `r x _` reads null. `a x 3` appends
 * 3 to x, and `w x 3` sets x to 3.
 */
export function microOps(text: string): readonly BigJson[] {
  return text.split(/\s*;\s*/).map((step): BigJson => {
    const [f = '', key = '', value = ''] = step.split(/\s+/);
    if (f !== 'r') return [f === 'a' ? 'append' : f, key, Number(value)];
    if (value === '_') return ['r', key, null];
    return ['r', key, value.includes(',') ? list(value) : Number(value)];
  });
}

/** Like `microOps`, but treats a single value in a read as a one-element list. */
export function listOps(text: string): readonly BigJson[] {
  return microOps(text).map((op) => {
    const [f, key, value] = op as readonly BigJson[];
    return f === 'r' && typeof value === 'number' ? ['r', key ?? null, [value]] : op;
  });
}

function list(value: string): readonly number[] {
  return value.split(',').filter(Boolean).map(Number);
}

/** Builds a history in which every transaction starts before any of them completes. */
export function concurrent(
  transactions: readonly (readonly BigJson[])[],
  ends: readonly Step['type'][] = [],
): OperationHistory {
  const invokes = transactions.map((value, process): Step => ({
    process,
    type: 'invoke',
    f: 'txn',
    value: unanswered(value),
  }));
  const completions = transactions.map((value, process): Step => ({
    process,
    type: ends[process] ?? 'ok',
    f: 'txn',
    value: (ends[process] ?? 'ok') === 'ok' ? value : unanswered(value),
  }));
  return historyOf([...invokes, ...completions]);
}

/**
 * Builds a history of sequential transactions.
 * @param process Returns the process that runs transaction i.
 */
export function oneByOne(
  transactions: readonly (readonly BigJson[])[],
  process: (i: number) => number = (i) => i,
): OperationHistory {
  return historyOf(
    transactions.flatMap((value, i): Step[] => [
      { process: process(i), type: 'invoke', f: 'txn', value: unanswered(value) },
      { process: process(i), type: 'ok', f: 'txn', value },
    ]),
  );
}

function unanswered(transaction: readonly BigJson[]): readonly BigJson[] {
  return transaction.map((op) => {
    const [f = null, key = null, value = null] = op as readonly BigJson[];
    return [f, key, f === 'r' ? null : value];
  });
}

type Store = Map<string, BigJson>;

function nameOf(key: BigJson): string {
  return JSON.stringify(key);
}

function keyIn(op: BigJson): string {
  return nameOf((op as readonly BigJson[])[1] ?? null);
}

/** Runs a transaction on a copy of the store. Returns the copy, and the transaction with its read results filled in. */
function run(
  transaction: readonly BigJson[],
  store: Store,
): { answered: readonly BigJson[]; after: Store } {
  const after = new Map(store);
  const answered = transaction.map((op): BigJson => {
    const [f = null, key = null, value = null] = op as readonly BigJson[];
    const before = after.get(nameOf(key)) ?? null;
    if (f === 'r') return [f, key, before];
    const next = f === 'w' ? value : [...((before ?? []) as readonly BigJson[]), value];
    after.set(nameOf(key), next);
    return op;
  });
  return { answered, after };
}

export type Isolation = 'strict-serializable' | 'snapshot-isolation' | 'read-committed';

/**
 * Generates a history of randomly overlapping transactions on a store with the given isolation level:
 *
 * - Strict serializable: a transaction runs at a single instant between its start and end.
 * - Snapshot isolation: it reads at the start and writes at the end, and aborts on a write conflict.
 * - Read committed: it reads first, possibly at a different instant for each key, and writes at the end.
 */
export function simulate(
  isolation: Isolation,
  random: Random,
  { write, count }: { readonly write: 'append' | 'w'; readonly count: number },
): OperationHistory {
  const store: Store = new Map();
  const steps: Step[] = [];
  const open = new Map<number, OpenTransaction>();
  let begun = 0;
  let commits = 0;
  const lastWrite = new Map<string, number>();
  const commit = (writes: readonly BigJson[]): void => {
    commits += 1;
    const { after } = run(writes, store);
    for (const op of writes) lastWrite.set(keyIn(op), commits);
    for (const [key, value] of after) store.set(key, value);
  };
  while (begun < count || open.size > 0) {
    const process = random.integer(4);
    const current = open.get(process);
    if (current === undefined) {
      if (begun >= count) continue;
      const drawn = draw(random, write, begun++);
      const asked = isolation === 'read-committed' ? readsFirst(drawn) : drawn;
      open.set(process, { asked, snapshot: new Map(store), began: commits });
      steps.push({ process, type: 'invoke', f: 'txn', value: asked });
      continue;
    }
    open.delete(process);
    const { asked, snapshot, began } = current;
    const writes = asked.filter((op) => !reads(op));
    const keys = writes.map(keyIn);
    const conflict = keys.some((key) => (lastWrite.get(key) ?? 0) > began);
    if (isolation === 'snapshot-isolation' && conflict) {
      steps.push({ process, type: 'fail', f: 'txn', value: asked });
      continue;
    }
    const base = isolation === 'strict-serializable' ? store : snapshot;
    const { answered } = run(
      asked,
      isolation === 'read-committed' ? mixed(random, snapshot, store) : base,
    );
    commit(writes);
    steps.push({ process, type: 'ok', f: 'txn', value: answered });
  }
  return historyOf(steps);
}

function reads(op: BigJson): boolean {
  return (op as readonly BigJson[])[0] === 'r';
}

function readsFirst(transaction: readonly BigJson[]): readonly BigJson[] {
  return [...transaction.filter(reads), ...transaction.filter((op) => !reads(op))];
}

interface OpenTransaction {
  readonly asked: readonly BigJson[];
  readonly snapshot: Store;
  readonly began: number;
}

/** Takes each key's value at random from one of two committed states. */
function mixed(random: Random, a: Store, b: Store): Store {
  return new Map(
    [...b].flatMap(([key, value]) => {
      const chosen = random.chance(0.5) ? value : a.get(key);
      return chosen === undefined ? [] : [[key, chosen] as const];
    }),
  );
}

function draw(random: Random, write: 'append' | 'w', number: number): readonly BigJson[] {
  const length = 1 + random.integer(4);
  return Array.from({ length }, (_, i): BigJson => {
    const key = random.integer(3);
    return random.chance(0.5) ? ['r', key, null] : [write, key, number * 4 + i + 1];
  });
}
