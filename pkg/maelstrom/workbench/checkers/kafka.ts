/**
 * Checks logs that clients append to and poll. Source: `jepsen.tests.kafka`, as Maelstrom configures it (single-step
 * transactions, and clients that assign keys to themselves).
 *
 * Jepsen also looks for anomalies in multi-step transactions (`int-send-skip`, `int-nonmonotonic-send`,
 * `precommitted-read`, G0, and other cycles). These can't occur here because each operation is a single send or poll.
 * We also report `garbage-read` (a polled message that was never sent), whereas Jepsen's checker aborts on it.
 */
import type { BigJson, BigJsonObject } from '../../json.ts';
import type { OperationHistory } from '../history.ts';
import type { CheckResult } from '../verdict.ts';
import {
  duplicateMessages,
  abortedAndGarbagePolls,
  inconsistentOffsets,
  lostWrites,
  unseenMessages,
} from './logs/log-errors.ts';
import { logOpsOf } from './logs/log-ops.ts';
import { logOrdersOf } from './logs/log-order.ts';
import { nonmonotonicSends, errorsBetweenPolls, errorsWithinPolls } from './logs/order-errors.ts';
import { worstRealtimeLag } from './logs/realtime-lag.ts';
import { jsonKeyOf } from './values.ts';

/** The maximum number of errors listed for each type. The largest deviations come first. */
const LISTED_MAX = 8;

/** Checks a `kafka` history. Any error makes it invalid, because every error type that we detect is forbidden. */
export function checkKafka(history: OperationHistory): CheckResult {
  const ops = logOpsOf(history);
  const orders = logOrdersOf(ops);
  const { aborted, garbage } = abortedAndGarbagePolls(ops);
  const inPoll = errorsWithinPolls(ops, orders);
  const betweenPolls = errorsBetweenPolls(history, ops, orders);
  const errors: readonly (readonly [type: string, errors: readonly BigJsonObject[]])[] = [
    ['G1a', aborted],
    ['duplicate', duplicateMessages(orders.values())],
    ['garbage-read', garbage],
    ['inconsistent-offsets', inconsistentOffsets(orders.values())],
    ['int-nonmonotonic-poll', inPoll.nonmonotonic],
    ['int-poll-skip', inPoll.skips],
    ['lost-write', lostWrites(ops, orders)],
    ['nonmonotonic-poll', betweenPolls.nonmonotonic],
    ['nonmonotonic-send', nonmonotonicSends(history, ops, orders)],
    ['poll-skip', betweenPolls.skips],
  ];
  const found = errors.filter(([, list]) => list.length > 0);
  const unseen = unseenMessages(ops);
  const types = [...found.map(([type]) => type), ...(unseen === undefined ? [] : ['unseen'])];
  return {
    'valid?': types.length === 0,
    'worst-realtime-lag': worstRealtimeLag(history, ops),
    'bad-error-types': types,
    'error-types': types,
    'info-txn-causes': indefiniteCauses(history),
    ...Object.fromEntries(found.map(([type, list]) => [type, summarizeErrors(list)])),
    ...(unseen === undefined ? {} : { unseen }),
  };
}

function summarizeErrors(errors: readonly BigJsonObject[]): BigJsonObject {
  const worst = errors.toSorted((a, b) => stepSizeOf(b) - stepSizeOf(a));
  return { count: errors.length, errs: worst.slice(0, LISTED_MAX) };
}

/** Returns the distance in the log between the two messages of an ordering error, or 0 for other errors. */
function stepSizeOf({ delta }: BigJsonObject): number {
  return Math.abs(Number(delta ?? 0));
}

/** Returns the distinct errors that left the outcome of a send or poll unknown. */
function indefiniteCauses(history: OperationHistory): readonly BigJson[] {
  const causes = history
    .filter(({ type, f }) => type === 'info' && (f === 'send' || f === 'poll'))
    .map(({ error = null }) => [jsonKeyOf(error), error] as const);
  return [...new Map(causes).values()];
}
