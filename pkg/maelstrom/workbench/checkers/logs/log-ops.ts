/** Extracts the sends and polls from a history for the log checkers. Source: `jepsen.tests.kafka`. */
import { isInteger, type Integer, type BigJson } from '../../../json.ts';
import type { OperationHistory, Op } from '../../history.ts';
import {
  jsonKeyOf,
  jsonListOf,
  jsonObjectOf,
  opToJson,
  type ValueKey,
  textOrJson,
} from '../values.ts';
import { groupBy } from '../../../../core/maps.ts';

/** A completed `send`. Its offset is known only if the send was acknowledged. */
export interface LogSend {
  readonly op: Op;
  readonly key: string;
  readonly message: BigJson;
  readonly offset: Integer | undefined;
}

/** A successful `poll`, with the messages it returned for each key, in order. */
export interface Poll {
  readonly op: Op;
  readonly logs: ReadonlyMap<string, readonly LogEntry[]>;
}

export interface LogEntry {
  readonly offset: Integer;
  readonly message: BigJson;
}

export interface LogOps {
  readonly sends: readonly LogSend[];
  readonly polls: readonly Poll[];
  readonly findSend: (key: string, message: BigJson) => LogSend | undefined;
  /** Whether any poll returned the message. */
  readonly wasRead: (key: string, message: BigJson) => boolean;
}

export function logOpsOf(history: OperationHistory): LogOps {
  const clients = history.filter(({ process, type }) => process !== 'nemesis' && type !== 'invoke');
  const sends = clients.filter(({ f }) => f === 'send').map(sendOf);
  const polls = clients.filter(({ f, type }) => f === 'poll' && type === 'ok').map(pollOf);
  const senders = new Map(
    sends.map((send) => [messageKeyOf(send.key, send.message), send] as const),
  );
  const read = new Set(
    polls.flatMap(({ logs }) =>
      [...logs].flatMap(([key, entries]) =>
        entries.map(({ message }) => messageKeyOf(key, message)),
      ),
    ),
  );
  return {
    sends,
    polls,
    findSend: (key, message) => senders.get(messageKeyOf(key, message)),
    wasRead: (key, message) => read.has(messageKeyOf(key, message)),
  };
}

/** Whether the send was acknowledged, or its outcome was unknown but a poll returned its message. */
export function wasCertainlySent({ wasRead }: LogOps, { op, key, message }: LogSend): boolean {
  return op.type === 'ok' || (op.type === 'info' && wasRead(key, message));
}

function sendOf(op: Op): LogSend {
  const [key = null, sent = null] = jsonListOf(op.value);
  if (op.type !== 'ok') return { op, key: textOrJson(key), message: sent, offset: undefined };
  const [offset, message = null] = jsonListOf(sent);
  const known = isInteger(offset) ? offset : undefined;
  return { op, key: textOrJson(key), message, offset: known };
}

function pollOf(op: Op): Poll {
  const logs = Object.entries(jsonObjectOf(op.value)).map(
    ([key, pairs]) => [key, jsonListOf(pairs).flatMap(entryOf)] as const,
  );
  return { op, logs: new Map(logs) };
}

function entryOf(pair: BigJson): readonly LogEntry[] {
  const [offset, message = null] = jsonListOf(pair);
  return isInteger(offset) ? [{ offset, message }] : [];
}

function messageKeyOf(key: string, message: BigJson): ValueKey {
  return `${key} ${jsonKeyOf(message)}`;
}

/** The number of entries that a poll excerpt includes on each side of the message. */
const CONTEXT_ENTRIES = 3;

/** Trims a poll to the entries surrounding one message in one log. */
export function pollExcerpt({ op, logs }: Poll, key: string, message: BigJson): BigJson {
  const entries = logs.get(key) ?? [];
  const at = entries.findIndex((entry) => jsonKeyOf(entry.message) === jsonKeyOf(message));
  const excerpt = entries.slice(
    Math.max(0, at - CONTEXT_ENTRIES),
    Math.max(0, at) + CONTEXT_ENTRIES + 1,
  );
  return opToJson({
    ...op,
    value: { [key]: excerpt.map((entry) => [entry.offset, entry.message]) },
  });
}

/** Groups client operations by process, preserving their order. */
export function opsByProcess(history: OperationHistory): readonly (readonly Op[])[] {
  const clients = history.filter(({ process }) => process !== 'nemesis');
  return [...groupBy(clients, ({ process }) => process).values()];
}
