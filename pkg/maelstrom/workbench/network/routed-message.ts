/** A message in transit in the network of a run, and its shortened form for storage. */
import { jsonText, type BigJson } from '../../json.ts';
import { type AnyMessage, involvesClient } from '../../message.ts';

/** The original line of a message that a node has written. */
export interface SourceLine {
  /** The number of the line in its output, from 1. */
  readonly line: number;
  /** Forwarded unchanged if possible, so that numbers such as `1.0` keep their form. */
  readonly text: string | undefined;
}

export class RoutedMessage {
  /** The number of the message in the run, from 0. */
  readonly id: number;
  readonly message: AnyMessage;
  /** The number of the line in its sender's output, from 1; undefined for clients and services. */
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

  /** The message as JSON, shortened for the journal. */
  get excerpt(): string {
    return (this.#excerpt ??= excerptOf(this.message, () => this.text));
  }
}

// Excerpts of messages for the journal: only very long lists and texts are cut.

/**
 * The most list entries that are stored. Fewer are needed for messages of clients, whose results are in the history.
 */
const LIST_MAX = { servers: 1000, clients: 50 };

/** A message with more characters of JSON loses its long fields. */
const TEXT_MAX = 200_000;

/** The longest field in such a message, in characters, and the longest names if it is still too long. */
const FIELD_MAX = 1000;

/**
 * @param text Returns the whole message as JSON; not called if a list is cut.
 * @returns JSON.
 */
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

/** @returns the message itself if no list is too long. */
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

/** A shortened list. Its last entry states how much is missing. */
function truncateList(list: readonly BigJson[], max: number): readonly BigJson[] {
  return [...list.slice(0, max), `... ${list.length - max} more`];
}

function isLonger(value: BigJson | undefined, max: number): value is readonly BigJson[] {
  return Array.isArray(value) && value.length > max;
}
