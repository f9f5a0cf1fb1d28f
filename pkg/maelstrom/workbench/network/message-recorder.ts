/**
 * Records the messages in a run. Every message is counted, but only the earliest and latest events are kept for
 * diagrams and explanations, so memory use stays bounded no matter how long the run is.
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

  /** @param observe Called for every event so that it can be logged. */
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

  /** Returns the stored events in order, with long lists truncated. In a long run, the middle events are missing. */
  journal(): MessageJournal {
    return this.#events.events();
  }

  /** The number of messages sent. */
  get messages(): number {
    return this.#messages;
  }

  /** Returns the message statistics, including the number of messages dropped for each reason. */
  statistics(operations: number): CheckResult {
    return { ...this.#counter.result(operations), dropped: { ...this.#dropped } };
  }

  #store(event: JournalEvent, { excerpt }: RoutedMessage): void {
    this.#counter.observe(event);
    this.#observe(event);
    this.#events.add(event, excerpt);
  }
}

/** Converts milliseconds to the integer nanoseconds used in histories and journals. */
export function toNanoseconds(ms: number): number {
  return Math.round(ms * NS_PER_MS);
}

/** Sets the page size, and how many of a run's first and last pages to keep. An event takes about 200 bytes. */
interface EventLogLimits {
  readonly pageBytes: number;
  readonly first: number;
  readonly last: number;
}

const LIMITS: EventLogLimits = { pageBytes: 2 * 1024 * 1024, first: 10, last: 40 };

/** The maximum number of UTF-8 bytes needed for one UTF-16 code unit. */
const BYTES_PER_CHARACTER = 3;

interface Page {
  readonly bytes: Uint8Array;
  used: number;
}

/**
 * Stores message events off-heap as JSON lines, keeping only the start and end of a long run. If the events were
 * objects, the garbage collector would copy them repeatedly, which made a run with thousands of messages per second
 * take 50% longer.
 */
class EventLog {
  readonly #limits: EventLogLimits;
  readonly #pages: Page[] = [];
  readonly #encoder = new TextEncoder();

  constructor(limits = LIMITS) {
    this.#limits = limits;
  }

  /** @param message The message as JSON, truncated for storage. */
  add(event: JournalEvent, message: string): void {
    const { kind, id, time } = event;
    const reason = kind === 'drop' ? `"reason":"${event.reason}",` : '';
    const line = `{"kind":"${kind}","id":${id},"time":${time},${reason}"message":${message}}\n`;
    const page = this.#pageFor(line.length * BYTES_PER_CHARACTER);
    page.used += this.#encoder.encodeInto(line, page.bytes.subarray(page.used)).written;
  }

  /** Returns all stored events in order, in linear time. Events for the same message share one message object. */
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

  /** Returns a page with at least `bytes` bytes free. */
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
