/** A message in flight on the simulated network, along with a truncated copy for the journal. */
import { jsonText, type BigJson } from '../../json.ts';
import { type AnyMessage, involvesClient } from '../../message.ts';

/** The line of node output that a message was parsed from. */
export interface SourceLine {
  /** The line number in the node's output, starting at 1. */
  readonly line: number;
  /** The original text. We forward it unchanged when possible, so that numbers like `1.0` keep their formatting. */
  readonly text: string | undefined;
}

export class RoutedMessage {
  /** The message's sequence number in the run, starting at 0. */
  readonly id: number;
  readonly message: AnyMessage;
  /** The line number in the sender's output, starting at 1. Undefined for clients and services. */
  readonly line: number | undefined;
  #text: string | undefined;
  #excerpt: string | undefined;

  constructor(id: number, message: AnyMessage, source?: SourceLine) {
    this.id = id;
    this.message = message;
    this.line = source?.line;
    this.#text = source?.text;
  }

  /** The message as JSON. */
  get text(): string {
    return (this.#text ??= jsonText(this.message));
  }

  /** The message as JSON, truncated for the journal. */
  get excerpt(): string {
    return (this.#excerpt ??= excerptOf(this.message, () => this.text));
  }
}

// Message excerpts for the journal. Only very long lists and strings are truncated.

/** The maximum number of list items to store. It's lower for client messages, whose results are also in the history. */
const LIST_MAX = { servers: 1000, clients: 50 };

/** If a message's JSON is longer than this many characters, its long fields are omitted. */
const TEXT_MAX = 200_000;

/** The length limit for each body field in an oversized message. As a last resort, it also applies to `src`. */
const FIELD_MAX = 1000;

/** Returns a JSON excerpt of the message. `text` returns the full JSON, and is only called if no list is truncated. */
function excerptOf(message: AnyMessage, text: () => string): string {
  const short = truncateLists(message);
  const excerpt = short === message ? text() : jsonText(short);
  if (excerpt.length <= TEXT_MAX) return excerpt;
  const { src, dest, body } = short;
  const fields = Object.entries(body).map(([key, value]) => [key, omitIfLong(value)]);
  const outline = jsonText({ src, dest, body: Object.fromEntries(fields) });
  if (outline.length <= TEXT_MAX) return outline;
  return jsonText({ src: src.slice(0, FIELD_MAX), dest, body: { type: omitIfLong(body.type) } });
}

function omitIfLong(value: BigJson | undefined): BigJson {
  const text = jsonText(value ?? null);
  return text.length <= FIELD_MAX ? (value ?? null) : `... ${text.length} characters`;
}

/** Truncates long lists in the body. Returns the original message if no list is too long. */
function truncateLists(message: AnyMessage): AnyMessage {
  const { body } = message;
  const max = involvesClient(message) ? LIST_MAX.clients : LIST_MAX.servers;
  if (!Object.values(body).some((value) => isLonger(value, max))) return message;
  const entries = Object.entries(body).map(([key, value]) => [
    key,
    isLonger(value, max) ? truncateList(value, max) : value,
  ]);
  return { ...message, body: { ...body, ...Object.fromEntries(entries) } };
}

/** Truncates a list and appends an entry that says how many items were omitted. */
function truncateList(list: readonly BigJson[], max: number): readonly BigJson[] {
  return [...list.slice(0, max), `... ${list.length - max} more`];
}

function isLonger(value: BigJson | undefined, max: number): value is readonly BigJson[] {
  return Array.isArray(value) && value.length > max;
}
