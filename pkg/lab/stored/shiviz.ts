/**
 * Exports a trace for ShiViz, which draws a space-time diagram. Each event is one line with its vector clock,
 * computed from the messages in the trace.
 *
 * The log's first line is the regular expression that parses the rest. The second line is the delimiter between runs,
 * which we leave empty.
 */
import { ownField } from '../../core/json.ts';
import { MASTER, type NodeId } from '../../core/ids.ts';
import { bodyOf, copiesSent, copyReceived, UnmatchedCopies } from '../../trace/messages.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { recordText } from './record-text.ts';
import { getOrInsert } from '../../core/maps.ts';

const HEAD = String.raw`(?<time>\S+) (?<host>\S+) (?<clock>{[^}]*}) (?<event>.*)`;

/** How long to search for the send that matches a receive. After that, we treat the send as missing. */
const LATE_MS = 1000;

type VectorClock = Readonly<Record<string, number>>;

interface Host {
  clock: VectorClock;
  /** The events that can't be written yet. The first is a receive event, and we haven't read its send event. */
  readonly waiting: TraceRecord[];
}

/** @param records The trace, in time order. */
export function* shivizLines(records: Iterable<TraceRecord>): Generator<string> {
  const log = new ShivizLog();
  yield `${HEAD}\n\n`;
  for (const record of records) {
    if (record.node !== MASTER && record.kind !== 'counts') yield* log.add(record);
  }
  yield* log.flush(Infinity);
}

class ShivizLog {
  readonly #hosts = new Map<NodeId, Host>();
  /** The hosts that have waiting events. */
  readonly #blocked = new Set<Host>();
  /** The vector clocks of the messages in flight. */
  readonly #sent = new UnmatchedCopies<VectorClock>();

  *add(record: TraceRecord): Generator<string> {
    const host = getOrInsert(this.#hosts, record.node, () => ({ clock: {}, waiting: [] }));
    host.waiting.push(record);
    this.#blocked.add(host);
    yield* this.flush(record.at - LATE_MS);
  }

  /**
   * Yields all events that are ready.
   * @param late Receives at or before this time stop waiting for the matching send.
   */
  *flush(late: number): Generator<string> {
    for (;;) {
      yield* this.#flushReady();
      const [first] = [...this.#blocked].toSorted((a, b) => headTime(a) - headTime(b));
      const record = first?.waiting[0];
      if (first === undefined || record === undefined || record.at > late) return;
      first.waiting.shift();
      yield this.#line(record, first, undefined);
    }
  }

  /** Yields the events that aren't waiting for a send. Loops because one node's events can unblock another's. */
  *#flushReady(): Generator<string> {
    for (let madeProgress = true; madeProgress;) {
      madeProgress = false;
      for (const host of this.#blocked) {
        for (let next = host.waiting[0]; next !== undefined; next = host.waiting[0]) {
          const received = copyReceived(next);
          const cause = received && this.#sent.take(received, bodyOf(next));
          if (received !== undefined && cause === undefined) break;
          host.waiting.shift();
          madeProgress = true;
          yield this.#line(next, host, cause);
        }
        if (host.waiting.length === 0) this.#blocked.delete(host);
      }
    }
  }

  #line(record: TraceRecord, host: Host, cause: VectorClock | undefined): string {
    const { node, at } = record;
    const clock: Record<string, number> = { ...host.clock };
    for (const [id, events] of Object.entries(cause ?? {})) {
      clock[id] = Math.max(ownField(clock, id) ?? 0, events);
    }
    clock[node] = (ownField(clock, node) ?? 0) + 1;
    host.clock = clock;
    for (const copy of copiesSent(record)) this.#sent.add(copy, bodyOf(record), clock);
    return `${at} ${node} ${JSON.stringify(clock)} ${recordText(record)}\n`;
  }
}

function headTime({ waiting }: Host): number {
  return waiting[0]?.at ?? Infinity;
}
