/**
 * Reconstructs the messages of a run by matching the records `send`, `drop` and `receive` (`trace.level: full`).
 * Records are read one by one, and only messages in flight are kept.
 */
import { isNodeId, type NodeId } from '../core/ids.ts';
import { isRecord, type JsonObject } from '../core/json.ts';
import type { TraceRecord } from './record.ts';

/** `lost`: its sender or receiver died, or had a link closed. `open`: in flight when the run ended. */
type Fate = 'received' | 'dropped' | 'lost' | 'open';

/** One copy of a message. A fault may make several. */
interface Copy {
  readonly from: NodeId;
  readonly to: NodeId;
  /** Unique in the run together with `from` and `to`. Absent for dropped messages, and in traces of older versions. */
  readonly id: number | undefined;
}

export interface TracedMessage extends Copy {
  /** In ms since the start of the run. */
  readonly sentMs: number;
  /** null: it never arrived. */
  readonly receivedMs: number | null;
  readonly fate: Fate;
  readonly body: JsonObject;
}

type Sent = Omit<TracedMessage, 'receivedMs' | 'fate'>;
type Receipt = Pick<TracedMessage, 'receivedMs' | 'fate'>;

export class MessageReader {
  readonly #emit: (message: TracedMessage) => void;
  readonly #inFlight = new UnmatchedCopies<Sent>();
  /** Receipts that were recorded before their send, because the clocks of two processes differ a little. */
  readonly #earlyReceipts = new UnmatchedCopies<Receipt>();
  /** Nodes that died, and both ends of closed links. */
  readonly #cutOff = new Set<NodeId>();

  /** @param emit Receives each message as soon as its fate is known. */
  constructor(emit: (message: TracedMessage) => void) {
    this.#emit = emit;
  }

  observe(record: TraceRecord): void {
    const { kind, node, at, id, peer, to } = record;
    if (kind === 'gone' && isNodeId(id)) this.#cutOff.add(id);
    if (kind === 'severed' && isNodeId(peer)) this.#cutOff.add(peer).add(node);
    const body = bodyOf(record);
    for (const copy of copiesSent(record)) this.#send({ ...copy, sentMs: at, body });
    const received = copyReceived(record);
    if (received !== undefined) {
      const fate = record['over'] === true ? 'open' : 'received';
      this.#receive(received, body, { receivedMs: at, fate });
    }
    if (kind === 'drop' && isNodeId(to)) {
      const copy = { from: node, to, id: undefined };
      this.#emit({ ...copy, sentMs: at, receivedMs: null, fate: 'dropped', body });
    }
  }

  /** Whether the record is the receipt of a message in flight. */
  awaits(record: TraceRecord): boolean {
    const received = copyReceived(record);
    return received !== undefined && this.#inFlight.has(received, bodyOf(record));
  }

  /** Emits the messages that never arrived. Call it at the end of the trace. */
  end(): void {
    for (const sent of this.#inFlight) {
      const isLost = this.#cutOff.has(sent.from) || this.#cutOff.has(sent.to);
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

/** The copies that a `send` record stands for; none for other records. */
export function copiesSent({ kind, node, to, id, copies }: TraceRecord): readonly Copy[] {
  if (kind !== 'send' || !isNodeId(to)) return [];
  if (typeof id !== 'number') return [{ from: node, to, id: undefined }];
  const length = typeof copies === 'number' ? copies : 1;
  return Array.from({ length }, (_, index) => ({ from: node, to, id: id + index }));
}

/** The copy that a `receive` record stands for; undefined for other records. */
export function copyReceived({ kind, node, from, id }: TraceRecord): Copy | undefined {
  if (kind !== 'receive' || !isNodeId(from)) return undefined;
  return { from, to: node, id: typeof id === 'number' ? id : undefined };
}

/** Stores an item for each copy whose matching `send` or `receive` record has not been read yet. */
export class UnmatchedCopies<T> {
  readonly #items = new Map<string, T[]>();

  add(copy: Copy, body: JsonObject, item: T): void {
    const key = keyOf(copy, body);
    const items = this.#items.get(key);
    if (items === undefined) this.#items.set(key, [item]);
    else items.push(item);
  }

  has(copy: Copy, body: JsonObject): boolean {
    return this.#items.has(keyOf(copy, body));
  }

  /** If several copies look the same, takes the first. */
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

/** Traces of older versions have no ids, so the body identifies the message there. */
function keyOf({ from, to, id }: Copy, body: JsonObject): string {
  return `${from}>${to}:${id ?? JSON.stringify(body)}`;
}

const EMPTY_BODY: JsonObject = {};

/** The body of the message in a record; empty if there is none. */
export function bodyOf({ body }: TraceRecord): JsonObject {
  return isRecord(body) ? body : EMPTY_BODY;
}
