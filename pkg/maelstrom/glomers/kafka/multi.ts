/**
 * Challenge 5b, logs on multiple nodes that share `lin-kv`. Each log is stored as a single list of messages, and an
 * append is a compare-and-set. This assigns the offset and writes the message atomically. With a separate counter,
 * there would be a gap between those two steps, and readers would have to wait for it to be filled.
 *
 * This design is expensive, which motivates challenge 5c. Every request goes to `lin-kv` and carries the whole list,
 * and when several nodes append concurrently, all but one have to retry.
 */
import type { BigJson } from '../../json.ts';
import { getOrInsert } from '../../../core/maps.ts';
import type { Body } from '../../message.ts';
import { asArray, asInteger } from '../../../wire/schema.ts';
import type { Answer, Node, Request } from '../../node/node.ts';
import { RpcError } from '../../node/rpc-error.ts';
import { KeyValue, isMissing, isOutdated } from '../../node/services.ts';
import { kafkaEntriesFrom } from './log.ts';
import { asKeys, asOffsets, asSend } from './requests.ts';

/** The maximum number of messages per log. */
const LOG_MAX = 1_000_000;

export function multiKafkaNode(node: Node): void {
  const store = new KeyValue(node, 'lin-kv', { deadlineMs: 3000 });
  const cells = new Map<string, Cell>();
  const cell = (name: string): Cell => getOrInsert(cells, name, () => new Cell(store, name));
  const reader = (kind: string) => (key: string, done: ValueCallback) =>
    cell(`${kind}:${key}`).read(done);

  /** Runs an operation on all keys concurrently, and responds once they've all finished. */
  const replyAfter = (
    request: Request,
    keys: Iterable<string>,
    operation: (key: string, done: ValueCallback) => void,
    bodyOf: (values: readonly (readonly [string, BigJson | undefined])[]) => Body,
  ): void => {
    const distinct = new Set(keys);
    const values: (readonly [string, BigJson | undefined])[] = [];
    let failed: Failure | undefined;
    const replyIfDone = (): void => {
      if (values.length < distinct.size) return;
      if (failed === undefined) node.reply(request, bodyOf(values));
      // Respond with `crash`, an indefinite error, because the failed `lin-kv` request may have taken effect.
      else node.refuse(request, new RpcError('crash', `lin-kv: ${failed.text}`));
    };
    replyIfDone();
    for (const key of distinct) {
      operation(key, (value, failure) => {
        failed ??= failure;
        values.push([key, value]);
        replyIfDone();
      });
    }
  };

  node.on('send', (body, request) => {
    const { key, message } = asSend(body);
    const append = (_: string, done: ValueCallback): void =>
      cell(`log:${key}`).update((log) => [...messagesOf(log), message], done);
    replyAfter(request, [key], append, ([entry]) => ({
      type: 'send_ok',
      offset: messagesOf(entry?.[1]).length - 1,
    }));
  });

  node.on('poll', (body, request) => {
    const offsets = asOffsets(body);
    replyAfter(request, offsets.keys(), reader('log'), (logs) => ({
      type: 'poll_ok',
      msgs: Object.fromEntries(
        logs.map(([key, log]) => [key, kafkaEntriesFrom(messagesOf(log), offsets.get(key))]),
      ),
    }));
  });

  node.on('commit_offsets', (body, request) => {
    const offsets = asOffsets(body);
    const commit = (key: string, done: ValueCallback): void => {
      const offset = offsets.get(key) ?? 0;
      const raise = (committed: BigJson | undefined): BigJson | undefined =>
        committed !== undefined && asInteger(committed, key) >= offset ? undefined : offset;
      cell(`committed:${key}`).update(raise, done);
    };
    replyAfter(request, offsets.keys(), commit, () => ({ type: 'commit_offsets_ok' }));
  });

  node.on('list_committed_offsets', (body, request) => {
    replyAfter(request, asKeys(body), reader('committed'), (committed) => {
      const offsets: Record<string, BigJson> = {};
      for (const [key, offset] of committed) if (offset !== undefined) offsets[key] = offset;
      return { type: 'list_committed_offsets_ok', offsets };
    });
  });
}

type Failure = Extract<Answer, { ok: false }>;
type ValueCallback = (value: BigJson | undefined, failure?: Failure) => void;

function messagesOf(log: BigJson | undefined): readonly BigJson[] {
  if (log === undefined) return [];
  asArray(log, 'log', LOG_MAX);
  return Array.isArray(log) ? log : [];
}

/** The number of consecutive conflicts after which an update fails. Contention alone wouldn't cause this many. */
const ATTEMPTS_MAX = 100;

/**
 * A `lin-kv` value that multiple nodes update. An update reads the value, computes a new one, and does a
 * compare-and-set, retrying if another node got there first. We cache the last known value, so an uncontended update
 * takes only one request.
 */
class Cell {
  readonly #store: KeyValue;
  readonly #key: string;
  /** The last known value, or undefined if the key doesn't exist. */
  #cached: BigJson | undefined;

  constructor(store: KeyValue, key: string) {
    this.#store = store;
    this.#key = key;
  }

  /** @param done Called with the value, or with undefined if the key doesn't exist. */
  read(done: ValueCallback): void {
    this.#store.read(this.#key, (answer) => {
      if (!answer.ok && !isMissing(answer)) return done(undefined, answer);
      this.#cached = answer.ok ? answer.body['value'] : undefined;
      done(this.#cached);
    });
  }

  /**
   * @param change Computes the new value from the old one, or returns undefined if no change is needed.
   * @param done Called with the updated value, or with the failure.
   */
  update(
    change: (value: BigJson | undefined) => BigJson | undefined,
    done: ValueCallback,
    attempt = 1,
  ): void {
    const from = this.#cached;
    const to = change(from);
    if (to === undefined) return done(from);
    this.#store.cas(this.#key, from, to, (answer) => {
      if (answer.ok) {
        this.#cached = to;
        done(to);
      } else if (isOutdated(answer) && attempt < ATTEMPTS_MAX) {
        this.read((_, failure) => {
          if (failure === undefined) this.update(change, done, attempt + 1);
          else done(undefined, failure);
        });
      } else {
        done(undefined, answer);
      }
    });
  }
}
