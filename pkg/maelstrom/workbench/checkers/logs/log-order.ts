/** Infers the order of the messages in each log from sends and polls. Source: `jepsen.tests.kafka/version-orders`. */
import { getOrInsert } from '../../../../core/maps.ts';
import { compareNumbers, type Integer, type BigJson } from '../../../json.ts';
import { jsonKeyOf, type ValueKey } from '../values.ts';
import { wasCertainlySent, type LogEntry, type LogOps } from './log-ops.ts';

/** The message order of one log. Offsets can have gaps, so the used offsets are also indexed consecutively from 0. */
export interface LogOrder {
  readonly key: string;
  /** The observed offsets in order, each with every message seen there. A correct log has one message per offset. */
  readonly slots: readonly { readonly offset: Integer; readonly messages: readonly BigJson[] }[];
  /** Returns a message's index in `slots`. If the message appears more than once, returns the last index. */
  readonly indexOf: (message: BigJson) => number | undefined;
  readonly messageAt: (index: number) => BigJson;
}

/** Builds each log's order from all acknowledged and polled messages. */
export function logOrdersOf(ops: LogOps): ReadonlyMap<string, LogOrder> {
  const logs = new Map<string, Map<Integer, Map<ValueKey, BigJson>>>();
  const record = (key: string, { offset, message }: LogEntry): void => {
    const log = getOrInsert(logs, key, () => new Map());
    getOrInsert(log, offset, () => new Map()).set(jsonKeyOf(message), message);
  };
  for (const send of ops.sends) {
    const { key, message, offset } = send;
    if (offset !== undefined && wasCertainlySent(ops, send)) record(key, { offset, message });
  }
  for (const { logs: polled } of ops.polls) {
    for (const [key, entries] of polled) for (const entry of entries) record(key, entry);
  }
  return new Map([...logs].map(([key, log]) => [key, orderOf(key, log)]));
}

function orderOf(key: string, log: ReadonlyMap<Integer, ReadonlyMap<ValueKey, BigJson>>): LogOrder {
  const slots = [...log]
    .toSorted(([a], [b]) => compareNumbers(a, b))
    .map(([offset, messages]) => ({ offset, messages: [...messages.values()] }));
  const messageAt = (index: number): BigJson => slots[index]?.messages[0] ?? null;
  const indices = new Map(slots.map((_, index) => [jsonKeyOf(messageAt(index)), index] as const));
  return { key, slots, indexOf: (message) => indices.get(jsonKeyOf(message)), messageAt };
}
