/**
 * Checks that each client reads and writes the logs without going back and without skipping messages. Source:
 * `jepsen.tests.kafka`, `int-poll-skip`, `poll-skip`, `nonmonotonic-poll`, `nonmonotonic-send`.
 */
import type { BigJson, BigJsonObject } from '../../../json.ts';
import type { OperationHistory, Op } from '../../history.ts';
import { jsonListOf, opToJson } from '../values.ts';
import { opsByProcess, pollExcerpt, type LogOps, type Poll, type LogSend } from './log-ops.ts';
import type { LogOrder } from './log-order.ts';

/** Steps that skip messages, and steps that do not go forward. */
interface OrderErrors {
  readonly skips: readonly BigJsonObject[];
  readonly nonmonotonic: readonly BigJsonObject[];
}

type Orders = ReadonlyMap<string, LogOrder>;

/** Order errors between consecutive messages of one poll. */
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

/** Order errors between consecutive polls of a process. A newly assigned key starts over. */
export function errorsBetweenPolls(
  history: OperationHistory,
  { polls }: LogOps,
  orders: Orders,
): OrderErrors {
  const checker = new OrderChecker(orders);
  const pollOf = new Map(polls.map((poll) => [poll.op, poll] as const));
  for (const ops of opsByProcess(history)) {
    let last = new Map<string, Poll>();
    for (const op of ops) {
      if (isAssignment(op)) last = keepAssignedKeys(last, op);
      const poll = pollOf.get(op);
      if (poll === undefined) continue;
      for (const [key, entries] of poll.logs) {
        const [first] = entries;
        const before = last.get(key);
        const lastEntry = before?.logs.get(key)?.at(-1);
        if (first === undefined) continue;
        if (before !== undefined && lastEntry !== undefined) {
          checker.checkStep(key, lastEntry.message, first.message, () => ({
            ops: [
              pollExcerpt(before, key, lastEntry.message),
              pollExcerpt(poll, key, first.message),
            ],
          }));
        }
        last.set(key, poll);
      }
    }
  }
  return checker;
}

/**
 * Order errors between consecutive sends of a process. Other processes may send in between, so skips have no meaning.
 */
export function nonmonotonicSends(
  history: OperationHistory,
  { sends }: LogOps,
  orders: Orders,
): readonly BigJsonObject[] {
  const checker = new OrderChecker(orders);
  const sendOf = new Map(sends.map((send) => [send.op, send] as const));
  for (const ops of opsByProcess(history)) {
    let last = new Map<string, LogSend>();
    for (const op of ops) {
      if (isAssignment(op)) last = keepAssignedKeys(last, op);
      const send = sendOf.get(op);
      if (send === undefined || op.type === 'fail') continue;
      const before = last.get(send.key);
      if (before !== undefined) {
        const evidence = (): BigJsonObject => ({ ops: [opToJson(before.op), opToJson(op)] });
        checker.checkStep(send.key, before.message, send.message, evidence);
      }
      last.set(send.key, send);
    }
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

  /** Checks a step between two messages of a log. Messages without a known index are ignored. */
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

function isAssignment({ f, type }: Op): boolean {
  return f === 'assign' && (type === 'ok' || type === 'info');
}

/** A client continues at its position for keys that stay assigned to it. */
function keepAssignedKeys<T>(last: ReadonlyMap<string, T>, { value }: Op): Map<string, T> {
  const assigned = new Set(jsonListOf(value));
  return new Map([...last].filter(([key]) => assigned.has(key)));
}
