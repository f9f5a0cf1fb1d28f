/** The workload `kafka`: logs by key, to which clients append and from which they poll, with committed offsets. */
import {
  anyField,
  listField,
  tupleField,
  integerField,
  mapField,
  textField,
} from '../clients/fields.ts';
import { type BigJson, maxInteger, successor, type Integer } from '../../json.ts';
import { replyField, completeOk } from './operations.ts';
import type {
  OperationProgram,
  Workload,
  OperationResult,
  Invocation,
  WorkloadClient,
} from './workload.ts';
import { asArray, asString } from '../../../wire/schema.ts';
import { checkKafka } from '../checkers/kafka.ts';
import { highestOffsets, kafkaPlan } from '../generators/kafka.ts';
import { jsonListOf } from '../checkers/values.ts';

const offsets = mapField(integerField);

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
  plan: kafkaPlan,
  check: checkKafka,
};

/** Polls the logs assigned to it. After a crash, its replacement starts without any state. */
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
   * Keeps its position in logs that stay assigned, and begins the others at offset 0. The committed offsets are
   * requested, but not used: Maelstrom looks for them in the wrong part of the reply, and published message counts
   * depend on it.
   */
  *#assign(keys: readonly string[], seekToBeginning: boolean): OperationProgram {
    if (!seekToBeginning) yield { type: 'list_committed_offsets', keys };
    const kept = seekToBeginning ? new Map<string, Integer>() : this.#next;
    this.#next = new Map(keys.map((key) => [key, kept.get(key) ?? 0]));
    return completeOk(keys);
  }

  /**
   * Advances only after the offsets are committed: after an error the poll counts as failed, so its messages would be
   * missing between the polls before and after it.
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

function* send(value: BigJson): OperationProgram {
  const [key = null, msg = null] = jsonListOf(value);
  const reply = yield { type: 'send', key, msg };
  return completeOk([key, [replyField(reply, 'offset'), msg]]);
}

/** Ends as `info`, so that the worker replaces the client and its positions in the logs are lost. */
// oxlint-disable-next-line require-yield
function* crash(value: BigJson): OperationProgram {
  const completed: OperationResult = { type: 'info', value };
  return completed;
}

function keysOf(value: BigJson): readonly string[] {
  return asArray(value, 'assign', Infinity).map((key) => asString(key, 'key'));
}
