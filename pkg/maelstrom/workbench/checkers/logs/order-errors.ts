/**
 * Checks that each client's sends and polls only move forward through a log, and that its polls don't skip messages.
 * Source: `int-poll-skip`, `poll-skip`, `nonmonotonic-poll`, and `nonmonotonic-send` in `jepsen.tests.kafka`.
 */
import type { BigJson, BigJsonObject } from '../../../json.ts';
import type { OperationHistory } from '../../history.ts';
import { jsonListOf, opToJson } from '../values.ts';
import { opsByProcess, pollExcerpt, type LogOps, type Poll, type LogSend } from './log-ops.ts';
import type { LogOrder } from './log-order.ts';

/** Ordering errors between consecutive messages. A step can skip messages, or it can repeat one or move backward. */
interface OrderErrors {
  readonly skips: readonly BigJsonObject[];
  readonly nonmonotonic: readonly BigJsonObject[];
}

type Orders = ReadonlyMap<string, LogOrder>;

/** Finds ordering errors between consecutive messages in a single poll. */
export function errorsWithinPolls({ polls }: LogOps, orders: Orders): OrderErrors {
  const checker = new OrderChecker(orders);
  for (const poll of polls) {
    for (const [key, entries] of poll.logs) {
      for (const [i, { message }] of entries.entries()) {
        const before = entries[i - 1];
        if (before === undefined) continue;
        checker.checkStep(key, before.message, message, () => ({
          op: pollExcerpt(poll, key, message),
        }));
      }
    }
  }
  return checker;
}

/** Finds ordering errors between consecutive polls by one process. Tracking starts over when a key is reassigned. */
export function errorsBetweenPolls(
  history: OperationHistory,
  { polls }: LogOps,
  orders: Orders,
): OrderErrors {
  const checker = new OrderChecker(orders);
  for (const [poll, last] of withPredecessors(history, polls)) {
    for (const [key, [first]] of poll.logs) {
      if (first === undefined) continue;
      const before = last.get(key);
      const lastEntry = before?.logs.get(key)?.at(-1);
      if (before !== undefined && lastEntry !== undefined) {
        checker.checkStep(key, lastEntry.message, first.message, () => ({
          ops: [pollExcerpt(before, key, lastEntry.message), pollExcerpt(poll, key, first.message)],
        }));
      }
      last.set(key, poll);
    }
  }
  return checker;
}

/** Finds consecutive sends by one process that are out of order. Gaps are fine, since other processes also send. */
export function nonmonotonicSends(
  history: OperationHistory,
  { sends }: LogOps,
  orders: Orders,
): readonly BigJsonObject[] {
  const checker = new OrderChecker(orders);
  for (const [send, last] of withPredecessors(history, sends)) {
    if (send.op.type === 'fail') continue;
    const before = last.get(send.key);
    if (before !== undefined) {
      const evidence = (): BigJsonObject => ({ ops: [opToJson(before.op), opToJson(send.op)] });
      checker.checkStep(send.key, before.message, send.message, evidence);
    }
    last.set(send.key, send);
  }
  return checker.nonmonotonic;
}

class OrderChecker implements OrderErrors {
  readonly skips: BigJsonObject[] = [];
  readonly nonmonotonic: BigJsonObject[] = [];
  readonly #orders: Orders;

  constructor(orders: Orders) {
    this.#orders = orders;
  }

  /** Checks the step from one message in a log to another. Messages with no known index are ignored. */
  checkStep(key: string, from: BigJson, to: BigJson, evidence: () => BigJsonObject): void {
    const order = this.#orders.get(key);
    const [before, after] = [order?.indexOf(from), order?.indexOf(to)];
    if (order === undefined || before === undefined || after === undefined) return;
    const delta = after - before;
    if (delta === 1) return;
    const step = { key, values: [from, to], delta };
    if (delta < 1) {
      this.nonmonotonic.push({ ...step, ...evidence() });
      return;
    }
    const skipped = Array.from({ length: delta - 1 }, (_, i) => order.messageAt(before + 1 + i));
    this.skips.push({ ...step, skipped, ...evidence() });
  }
}

/** Yields each process's items in order, along with a map that the caller uses to track the last item for each key. */
function* withPredecessors<T extends Poll | LogSend>(
  history: OperationHistory,
  items: readonly T[],
): Generator<readonly [T, Map<string, T>]> {
  const itemOf = new Map(items.map((item) => [item.op, item]));
  for (const ops of opsByProcess(history)) {
    const last = new Map<string, T>();
    for (const op of ops) {
      // Forget the keys that are no longer assigned to the client, because it loses its position in those logs.
      if (op.f === 'assign' && (op.type === 'ok' || op.type === 'info'))
        for (const key of last.keys()) if (!jsonListOf(op.value).includes(key)) last.delete(key);
      const item = itemOf.get(op);
      if (item !== undefined) yield [item, last];
    }
  }
}
