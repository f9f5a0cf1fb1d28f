/**
 * Reconstructs a run's messages by matching `send`, `drop`, and `receive` records (`trace.level: full`). Records are
 * streamed, and only in-flight messages are kept in memory.
 */
import type { NodeId } from '../core/ids.ts';
import { isRecord, type JsonObject } from '../core/json.ts';
import { getOrInsert } from '../core/maps.ts';
import { type TraceRecord, recordFilter } from './record.ts';
import { HOST_FACTS, MESSAGE_FACTS } from './facts.ts';
import { Timeline } from './timeline.ts';
import { WHOLE_RUN } from './spans.ts';

/** `lost`: an endpoint crashed or had a link closed. `open`: the message was still in flight when the run ended. */
type Fate = 'received' | 'dropped' | 'lost' | 'open';

/** One copy of a message. There can be several if a fault duplicates it. */
interface Copy {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The copy's ID, unique for a given `from` and `to`. Undefined for dropped messages and in older traces. */
  readonly id: number | undefined;
}

export interface TracedMessage extends Copy {
  /** When the message was sent, in ms since the start of the run. */
  readonly sentMs: number;
  /** Null if the message never arrived. */
  readonly receivedMs: number | null;
  readonly fate: Fate;
  readonly body: JsonObject;
}

type Sent = Omit<TracedMessage, 'receivedMs' | 'fate'>;
type Receipt = Pick<TracedMessage, 'receivedMs' | 'fate'>;

export class MessageReader {
  readonly #emit: (message: TracedMessage) => void;
  readonly #inFlight = new UnmatchedCopies<Sent>();
  /** `receive` records that precede their `send` record because of clock skew between processes. */
  readonly #earlyReceipts = new UnmatchedCopies<Receipt>();
  readonly #timeline = new Timeline();
  /** The endpoints of closed links. */
  readonly #severed = new Set<NodeId>();

  /** @param emit Receives each message as soon as its fate is known. */
  constructor(emit: (message: TracedMessage) => void) {
    this.#emit = emit;
  }

  observe(record: TraceRecord): void {
    const { node, at } = record;
    this.#timeline.observe(record);
    const own = record.kind === 'severed' ? HOST_FACTS.read(record) : undefined;
    if (own?.kind === 'severed') this.#severed.add(own.peer).add(node);
    const fact = MESSAGE_FACTS.read(record);
    if (fact === undefined) return;
    const body = bodyOf(record);
    for (const copy of copiesSent(record)) this.#send({ ...copy, sentMs: at, body });
    const received = copyReceived(record);
    if (received !== undefined) {
      const fate = fact.kind === 'receive' && fact.over === true ? 'open' : 'received';
      this.#receive(received, body, { receivedMs: fate === 'open' ? null : at, fate });
    }
    if (fact.kind === 'drop') {
      const copy = { from: node, to: fact.to, id: undefined };
      this.#emit({ ...copy, sentMs: at, receivedMs: null, fate: 'dropped', body });
    }
  }

  /** Whether a record is the `receive` for an in-flight message. */
  awaits(record: TraceRecord): boolean {
    const received = copyReceived(record);
    return received !== undefined && this.#inFlight.has(received, bodyOf(record));
  }

  /** Emits the messages that never arrived. Call it at the end of the trace. */
  end(): void {
    for (const sent of this.#inFlight) {
      const isLost =
        sent.sentMs <= this.#timeline.joinedAt(sent.to) ||
        [sent.from, sent.to].some(
          (id) => this.#severed.has(id) || this.#timeline.wasDead(id, WHOLE_RUN),
        );
      this.#emit({ ...sent, receivedMs: null, fate: isLost ? 'lost' : 'open' });
    }
  }

  #send(sent: Sent): void {
    const receipt = this.#earlyReceipts.take(sent, sent.body);
    if (receipt === undefined) this.#inFlight.add(sent, sent.body, sent);
    else this.#emit({ ...sent, ...receipt });
  }

  #receive(copy: Copy, body: JsonObject, receipt: Receipt): void {
    const sent = this.#inFlight.take(copy, body);
    if (sent === undefined) this.#earlyReceipts.add(copy, body, receipt);
    else this.#emit({ ...sent, ...receipt });
  }
}

/** Returns the copies that a `send` record represents, or an empty list for other records. */
export function copiesSent(record: TraceRecord): readonly Copy[] {
  const fact = record.kind === 'send' ? MESSAGE_FACTS.read(record) : undefined;
  if (fact?.kind !== 'send') return [];
  const { to, id, copies: length = 1 } = fact;
  if (id === undefined) return [{ from: record.node, to, id }];
  return Array.from({ length }, (_, index) => ({ from: record.node, to, id: id + index }));
}

/** Returns the copy that a `receive` record represents, or undefined for other records. */
export function copyReceived(record: TraceRecord): Copy | undefined {
  const fact = record.kind === 'receive' ? MESSAGE_FACTS.read(record) : undefined;
  return fact?.kind === 'receive' ? { from: fact.from, to: record.node, id: fact.id } : undefined;
}

/** Returns the trace without its message records, which the checks don't read. */
export function withoutMessages(records: readonly TraceRecord[]): readonly TraceRecord[] {
  return records.flatMap(recordFilter(({ kind }) => MESSAGE_FACTS.has(kind)));
}

/** Stores an item for each message copy until we read the copy's matching `send` or `receive` record. */
export class UnmatchedCopies<T> {
  readonly #items = new Map<string, T[]>();

  add(copy: Copy, body: JsonObject, item: T): void {
    getOrInsert(this.#items, keyOf(copy, body), () => []).push(item);
  }

  has(copy: Copy, body: JsonObject): boolean {
    return this.#items.has(keyOf(copy, body));
  }

  /** Removes and returns a copy's item. If several copies are indistinguishable, it takes the oldest. */
  take(copy: Copy, body: JsonObject): T | undefined {
    const key = keyOf(copy, body);
    const items = this.#items.get(key);
    const first = items?.shift();
    if (items?.length === 0) this.#items.delete(key);
    return first;
  }

  *[Symbol.iterator](): Generator<T> {
    for (const items of this.#items.values()) yield* items;
  }
}

/** Returns a key that identifies a message. Older traces have no message IDs, so we use the body instead. */
function keyOf({ from, to, id }: Copy, body: JsonObject): string {
  return `${from}>${to}:${id ?? JSON.stringify(body)}`;
}

const EMPTY_BODY: JsonObject = {};

/** Returns a record's message body, or an empty object if it has none. */
export function bodyOf({ body }: TraceRecord): JsonObject {
  return isRecord(body) ? body : EMPTY_BODY;
}
