/** Finds errors that involve a whole log in the `kafka` workload. Source: `jepsen.tests.kafka`. */
import type { BigJson, BigJsonObject } from '../../../json.ts';
import { jsonKeyOf, opToJson, type ValueKey } from '../values.ts';
import { wasCertainlySent, pollExcerpt, type LogOps, type Poll } from './log-ops.ts';
import type { LogOrder } from './log-order.ts';
import { groupBy } from '../../../../core/maps.ts';

/** Finds offsets that hold more than one message. */
export function inconsistentOffsets(orders: Iterable<LogOrder>): readonly BigJsonObject[] {
  return [...orders].flatMap(({ key, slots }) =>
    slots.flatMap(({ offset, messages }, index) =>
      messages.length > 1 ? [{ key, offset, index, values: messages }] : [],
    ),
  );
}

/** Finds messages that appear at more than one offset. */
export function duplicateMessages(orders: Iterable<LogOrder>): readonly BigJsonObject[] {
  return [...orders].flatMap(({ key, slots }) => {
    const entries = slots.flatMap(({ offset, messages }) =>
      messages.map((value) => ({ offset, value })),
    );
    return [...groupBy(entries, ({ value }) => jsonKeyOf(value)).values()]
      .filter((copies) => copies.length > 1)
      .map((copies) => {
        const offsets = copies.map(({ offset }) => offset);
        return { key, value: copies[0].value, count: copies.length, offsets };
      });
  });
}

/** Finds polled messages whose send definitely failed (`aborted`) or that were never sent (`garbage`). */
export function abortedAndGarbagePolls({ polls, findSend }: LogOps): {
  readonly aborted: readonly BigJsonObject[];
  readonly garbage: readonly BigJsonObject[];
} {
  const aborted: BigJsonObject[] = [];
  const garbage: BigJsonObject[] = [];
  for (const poll of polls) {
    for (const [key, entries] of poll.logs) {
      for (const { offset, message: value } of entries) {
        const send = findSend(key, value);
        const reader = { key, value, reader: pollExcerpt(poll, key, value) };
        if (send === undefined) garbage.push({ ...reader, offset });
        else if (send.op.type === 'fail') aborted.push({ ...reader, writer: opToJson(send.op) });
      }
    }
  }
  return { aborted, garbage };
}

/**
 * Finds messages that were never polled even though a later message in the log was. If a message has several offsets,
 * we pick the offset that yields the fewest lost writes: the first for a message that was polled, and the last for a
 * message that wasn't.
 */
export function lostWrites(
  ops: LogOps,
  orders: ReadonlyMap<string, LogOrder>,
): readonly BigJsonObject[] {
  return [...orders.values()].flatMap(({ key, slots }) => {
    const first = new Map<ValueKey, number>();
    const last = new Map<ValueKey, { readonly message: BigJson; readonly index: number }>();
    for (const [index, { messages }] of slots.entries()) {
      for (const message of messages) {
        if (!first.has(jsonKeyOf(message))) first.set(jsonKeyOf(message), index);
        last.set(jsonKeyOf(message), { message, index });
      }
    }
    const furthest = furthestRead(ops, key, first);
    if (furthest === undefined) return [];
    return [...last.values()]
      .filter(({ index }) => index <= furthest.index)
      .filter(({ message }) => !ops.wasRead(key, message))
      .flatMap(({ message: value, index }) => {
        const send = ops.findSend(key, value);
        if (send === undefined || !wasCertainlySent(ops, send)) return [];
        const maxRead = pollExcerpt(furthest.poll, key, furthest.message);
        const writer = opToJson(send.op);
        return [
          { key, value, index, 'max-read-index': furthest.index, writer, 'max-read': maxRead },
        ];
      });
  });
}

function furthestRead(
  { polls }: LogOps,
  key: string,
  indices: ReadonlyMap<ValueKey, number>,
): { readonly index: number; readonly poll: Poll; readonly message: BigJson } | undefined {
  let furthest: { index: number; poll: Poll; message: BigJson } | undefined;
  for (const poll of polls) {
    for (const { message } of poll.logs.get(key) ?? []) {
      const index = indices.get(jsonKeyOf(message));
      if (index !== undefined && index > (furthest?.index ?? -1))
        furthest = { index, poll, message };
    }
  }
  return furthest;
}

/** The maximum number of messages listed for each key. */
const LISTED_MAX = 32;

/** Summarizes the acknowledged messages that no poll ever returned. Returns undefined if there are none. */
export function unseenMessages({ sends, wasRead }: LogOps): BigJsonObject | undefined {
  const unseen = sends.filter(({ op, key, message }) => op.type === 'ok' && !wasRead(key, message));
  if (unseen.length === 0) return undefined;
  const keys = [...groupBy(unseen, ({ key }) => key)]
    .map(([key, group]) => [key, group.map(({ message }) => message)] as const)
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
  return {
    unseen: Object.fromEntries(keys.map(([key, messages]) => [key, messages.length])),
    messages: Object.fromEntries(
      keys.map(([key, messages]) => [key, messages.slice(0, LISTED_MAX)]),
    ),
  };
}
