/** The workloads with keys: registers, transactions and logs. */
import { checkLinearizable } from '../checkers/linearizable.ts';
import {
  anyField,
  listField,
  tupleField,
  integerField,
  mapField,
  textField,
} from '../clients/fields.ts';
import { registerGenerator } from '../generators/registers.ts';
import { type Json, jsonText, parseJson, maxInteger, successor, type Integer } from '../../json.ts';
import { replyField, completeOk, statelessClient, singleRequest } from './operations.ts';
import type {
  OperationProgram,
  Workload,
  OperationResult,
  Invocation,
  WorkloadClient,
} from './workload.ts';
import { checkListAppend } from '../checkers/list-append.ts';
import { checkRwRegister } from '../checkers/rw-register.ts';
import { repeat } from '../generators/generator.ts';
import { transactionSource } from '../generators/transactions.ts';
import { asArray, asString } from '../../../wire/shape.ts';
import { checkKafka } from '../checkers/kafka.ts';
import { highestOffsets, kafkaPlan } from '../generators/logs.ts';

const TIMEOUT_MIN_MS = 1000;

/** `lin-kv`: a linearizable key-value store, checked key by key. */
export const linKvWorkload: Workload = {
  name: 'lin-kv',
  doc: 'Keep values by key so that every operation seems to happen at one instant.',
  rpcs: [
    {
      type: 'read',
      doc: 'Asks for the value of a key; error 20 when there is none.',
      request: { key: anyField },
      reply: { value: anyField },
    },
    {
      type: 'write',
      doc: 'Sets the value of a key.',
      request: { key: anyField, value: anyField },
      reply: {},
    },
    {
      type: 'cas',
      doc:
        'Sets the value of a key to `to` if it is `from`; ' +
        'error 20 when there is none, 22 when it is another.',
      request: { key: anyField, from: anyField, to: anyField },
      reply: {},
    },
  ],
  idempotent: ['read'],
  reusable: true,
  timeoutMs: ({ latency }) => Math.max(10 * latency.mean, TIMEOUT_MIN_MS),
  validate: ({ concurrency, nodes }) => {
    const group = 2 * nodes.length;
    if (concurrency % group === 0) return undefined;
    return (
      `lin-kv works with groups of ${group} workers (twice the nodes): ` +
      `--concurrency ${concurrency} is no multiple of it; say --concurrency 2n`
    );
  },
  client: statelessClient({ read, write, cas }),
  plan: ({ nodes }, random) => ({ main: registerGenerator(nodes.length, random) }),
  check: (history) => checkLinearizable(history),
};

function* read(value: Json): OperationProgram {
  const [key] = pairOf(value);
  return completeOk([key, replyField(yield { type: 'read', key }, 'value')]);
}

function* write(value: Json): OperationProgram {
  const [key, written] = pairOf(value);
  yield { type: 'write', key, value: written };
  return completeOk(value);
}

function* cas(value: Json): OperationProgram {
  const [key, change] = pairOf(value);
  const [from, to] = pairOf(change);
  yield { type: 'cas', key, from, to };
  return completeOk(value);
}

function pairOf(value: Json): readonly [Json, Json] {
  const [first = null, second = null]: readonly Json[] = Array.isArray(value) ? value : [];
  return [first, second];
}

type Check = (
  history: Parameters<Workload['check']>[0],
  options: { readonly consistencyModels: readonly string[] },
) => ReturnType<Workload['check']>;

export const listAppendWorkload = txnWorkload({
  name: 'txn-list-append',
  doc:
    'Carry out transactions of reads `["r", key, null]` and appends `["append", key, value]` in order; ' +
    'answer with the same transaction, the lists that were read filled in (null for a key never written).',
  write: 'append',
  check: checkListAppend,
});

export const rwRegisterWorkload = txnWorkload({
  name: 'txn-rw-register',
  doc:
    'Carry out transactions of reads `["r", key, null]` and writes `["w", key, value]` in order; ' +
    'answer with the same transaction, the values that were read filled in (null for a key never written).',
  write: 'w',
  check: checkRwRegister,
});

interface TxnWorkloadOptions {
  readonly name: string;
  readonly doc: string;
  readonly write: 'append' | 'w';
  readonly check: Check;
}

/** `txn-list-append` and `txn-rw-register`: transactions over keys that contain lists, or single values. */
function txnWorkload({ name, doc, write: verb, check }: TxnWorkloadOptions): Workload {
  const body = { txn: listField(tupleField(anyField, anyField, anyField)) };
  return {
    name,
    doc,
    rpcs: [{ type: 'txn', doc: 'A transaction to be carried out.', request: body, reply: body }],
    idempotent: [],
    reusable: true,
    client: statelessClient({
      txn: (value) =>
        singleRequest({ type: 'txn', txn: value }, (reply) =>
          doublesToIntegers(replyField(reply, 'txn')),
        ),
    }),
    plan: ({ keyCount, maxTxnLength, maxWritesPerKey }, random) => ({
      main: repeat(
        transactionSource({ keyCount, maxTxnLength, maxWritesPerKey, write: verb }, random),
      ),
    }),
    check: (history, { consistencyModels }) => check(history, { consistencyModels }),
  };
}

/**
 * Keys and values may be written as `1.0`: Maelstrom also takes written values from the reply, so a node that
 * writes all numbers like this contradicts nothing.
 */
function doublesToIntegers(steps: Json): Json {
  return parseJson(jsonText(steps));
}

const offsets = mapField(integerField);

/** `kafka`: logs by key, to which clients append and from which they poll, with committed offsets. */
export const kafkaWorkload: Workload = {
  name: 'kafka',
  doc:
    'Keep append-only logs by key. Every message gets an offset, ascending in its log; gaps are allowed. ' +
    'Clients read logs from offset 0 on.',
  rpcs: [
    {
      type: 'send',
      doc: 'Appends a message to a log.',
      request: { key: textField, msg: anyField },
      reply: { offset: integerField },
    },
    {
      type: 'poll',
      doc: 'Asks for messages of logs from these offsets on, as many as the node likes, without gaps.',
      request: { offsets },
      reply: { msgs: mapField(listField(tupleField(integerField, anyField))) },
    },
    {
      type: 'commit_offsets',
      doc: 'Says that messages up to these offsets, inclusive, have been processed.',
      request: { offsets },
      reply: {},
    },
    {
      type: 'list_committed_offsets',
      doc: 'Asks for the committed offsets of logs; those without one are left out.',
      request: { keys: listField(textField) },
      reply: { offsets },
    },
  ],
  idempotent: ['assign', 'poll'],
  reusable: false,
  client: () => new KafkaClient(),
  plan: ({ keyCount, maxWritesPerKey }, random) => kafkaPlan({ keyCount, maxWritesPerKey }, random),
  check: (history) => checkKafka(history),
};

/** Polls the logs assigned to it. Its replacement starts without any state. */
class KafkaClient implements WorkloadClient {
  /** The next offset to read, by key. */
  #next = new Map<string, Integer>();

  invoke({ f, value, seekToBeginning }: Invocation): OperationProgram {
    switch (f) {
      case 'assign':
        return this.#assign(keysOf(value), seekToBeginning === true);
      case 'send':
        return send(value);
      case 'poll':
        return this.#poll();
      default:
        return crash(value);
    }
  }

  /**
   * Keeps its place in logs that stay assigned, and begins the others at offset 0. The committed offsets are
   * requested, but not used: Maelstrom looks for them in the wrong part of the reply, and published message
   * counts depend on it.
   */
  *#assign(keys: readonly string[], seekToBeginning: boolean): OperationProgram {
    if (!seekToBeginning) yield { type: 'list_committed_offsets', keys };
    const kept = seekToBeginning ? new Map<string, Integer>() : this.#next;
    this.#next = new Map(keys.map((key) => [key, kept.get(key) ?? 0]));
    return completeOk(keys);
  }

  /**
   * Only moves on when the offsets are committed: after an error the poll counts as failed, so its messages
   * would be missing between the polls before and after it.
   */
  *#poll(): OperationProgram {
    const reply = yield { type: 'poll', offsets: Object.fromEntries(this.#next) };
    const logs = replyField(reply, 'msgs');
    const seen = highestOffsets(logs);
    if (seen.size > 0) yield { type: 'commit_offsets', offsets: Object.fromEntries(seen) };
    for (const [key, offset] of seen) {
      this.#next.set(key, maxInteger(this.#next.get(key) ?? 0, successor(offset)));
    }
    return completeOk(logs);
  }
}

function* send(value: Json): OperationProgram {
  const [key = null, msg = null]: readonly Json[] = Array.isArray(value) ? value : [];
  const reply = yield { type: 'send', key, msg };
  return completeOk([key, [replyField(reply, 'offset'), msg]]);
}

/** The client is thrown away, and with it what it knew of its place in the logs. */
// oxlint-disable-next-line require-yield
function* crash(value: Json): OperationProgram {
  const completed: OperationResult = { type: 'info', value };
  return completed;
}

function keysOf(value: Json): readonly string[] {
  return asArray(value, 'assign', Infinity).map((key) => asString(key, 'key'));
}
