/**
 * Records the messages of a run. It counts all of them, but stores only the first and the last events for
 * diagrams and explanations, so that memory is bounded however long the run is.
 */
import { NetCounter } from '../checkers/net.ts';
import type { MessageJournal, JournalEvent, DropReason } from '../journal.ts';
import type { CheckResult } from '../verdict.ts';
import type { RoutedMessage } from './routed-message.ts';
import { parseWithDoubles } from '../../json.ts';
import type { AnyMessage } from '../../message.ts';

const NS_PER_MS = 1e6;

export class MessageRecorder {
  readonly #events: EventLog;
  #messages = 0;
  readonly #counter = new NetCounter();
  readonly #dropped = { partition: 0, loss: 0, dead: 0 };
  readonly #observe: (event: JournalEvent) => void;

  /** @param observe Called for every event, for logs. */
  constructor(observe: (event: JournalEvent) => void, limits?: EventLogLimits) {
    this.#observe = observe;
    this.#events = new EventLog(limits);
  }

  /** @param ms Milliseconds since the start of the run. */
  record(kind: 'send' | 'recv', ms: number, envelope: RoutedMessage): void {
    if (kind === 'send') this.#messages++;
    const { id, message } = envelope;
    this.#store({ kind, id, time: toNanoseconds(ms), message }, envelope);
  }

  drop(reason: DropReason, ms: number, envelope: RoutedMessage): void {
    this.#dropped[reason]++;
    const { id, message } = envelope;
    this.#store({ kind: 'drop', id, time: toNanoseconds(ms), message, reason }, envelope);
  }

  /** The stored events, in order: all events, unless the run was long. Long lists in them are shortened. */
  journal(): MessageJournal {
    return this.#events.events();
  }

  /** The number of messages sent. */
  get messages(): number {
    return this.#messages;
  }

  /** The statistics of all messages, with the number of messages that were never received, by reason. */
  statistics(operations: number): CheckResult {
    return { ...this.#counter.result(operations), dropped: { ...this.#dropped } };
  }

  #store(event: JournalEvent, { excerpt }: RoutedMessage): void {
    this.#counter.observe(event);
    this.#observe(event);
    this.#events.add(event, excerpt);
  }
}

/** Converts milliseconds to the whole nanoseconds of histories and journals. */
export function toNanoseconds(ms: number): number {
  return Math.round(ms * NS_PER_MS);
}

/**
 * The number of pages kept from the start and from the end of a run, and their size in bytes. An event takes
 * about 200 bytes.
 */
interface EventLogLimits {
  readonly pageBytes: number;
  readonly first: number;
  readonly last: number;
}

const LIMITS: EventLogLimits = { pageBytes: 2 * 1024 * 1024, first: 10, last: 40 };

/** The most UTF-8 bytes for one UTF-16 character. */
const BYTES_PER_CHARACTER = 3;

interface Page {
  readonly bytes: Uint8Array;
  used: number;
}

/**
 * Stores the events of messages as lines of JSON outside the heap. For a long run it keeps the beginning and
 * the end. As objects the events would be copied by the garbage collector again and again: a run with
 * thousands of messages per second took half as long again.
 */
class EventLog {
  readonly #limits: EventLogLimits;
  readonly #pages: Page[] = [];
  readonly #encoder = new TextEncoder();

  constructor(limits = LIMITS) {
    this.#limits = limits;
  }

  /** @param message The message as JSON, shortened for storage. */
  add(event: JournalEvent, message: string): void {
    const { kind, id, time } = event;
    const reason = kind === 'drop' ? `"reason":"${event.reason}",` : '';
    const line = `{"kind":"${kind}","id":${id},"time":${time},${reason}"message":${message}}\n`;
    const page = this.#pageFor(line.length * BYTES_PER_CHARACTER);
    page.used += this.#encoder.encodeInto(line, page.bytes.subarray(page.used)).written;
  }

  /** All stored events, in order. The events of one message share its object. O(length). */
  events(): readonly JournalEvent[] {
    const messages = new Map<number, AnyMessage>();
    const decoder = new TextDecoder();
    return this.#pages.flatMap(({ bytes, used }) =>
      decoder
        .decode(bytes.subarray(0, used))
        .split('\n')
        .slice(0, -1)
        .map((line) => {
          const event: JournalEvent = parseWithDoubles(line);
          const message = messages.get(event.id) ?? event.message;
          messages.set(event.id, message);
          return { ...event, message };
        }),
    );
  }

  /** A page with room for this many bytes. */
  #pageFor(bytes: number): Page {
    const { pageBytes, first, last } = this.#limits;
    const current = this.#pages.at(-1);
    if (current !== undefined && current.used + bytes <= current.bytes.length) return current;
    if (this.#pages.length === first + last) this.#pages.splice(first, 1);
    const page = { bytes: new Uint8Array(Math.max(pageBytes, bytes)), used: 0 };
    this.#pages.push(page);
    return page;
  }
}
