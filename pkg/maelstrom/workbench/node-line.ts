/** Parses a line of node output into a message, or explains why the line is malformed. */
import { isJsonObject, parseWithDoubles } from '../json.ts';
import { errorText } from '../../core/errors.ts';
import type { AnyMessage } from '../message.ts';

type NodeLine =
  | {
      readonly kind: 'message';
      readonly message: AnyMessage;
      /** The original text of the message, if it can be forwarded unchanged. */
      readonly text: string | undefined;
    }
  | { readonly kind: 'malformed'; readonly reason: string };

const KEYS = new Set(['id', 'src', 'dest', 'body']);
const SEVERAL_MESSAGES = /^\s*\{.*\}\s*\{\s*"(?:id|src|dest|body)"/;
const QUOTED_CHARACTERS = 120;

/** The line length limit, in UTF-16 code units. We truncate longer lines, because a node might never send a newline. */
export const LINE_MAX = 32 * 1024 * 1024;

/** @param text A single line, without the trailing newline. */
export function parseNodeLine(text: string): NodeLine {
  let value: unknown;
  try {
    value = parseWithDoubles(text);
  } catch (error) {
    if (text.length >= LINE_MAX) {
      return malformed(text, `exceeds the message size limit of ${LINE_MAX} characters`);
    }
    if (text.trim() === '') return malformed(text, 'is empty');
    if (SEVERAL_MESSAGES.test(text)) {
      const advice =
        'Write each message and its newline in a single call, and hold a lock if you use threads.';
      return malformed(text, `contains more than one message. ${advice}`);
    }
    return malformed(
      text,
      `isn't valid JSON (${errorText(error)}). If this is log output, print it to stderr.`,
    );
  }
  if (!isJsonObject(value))
    return malformed(text, 'must be a JSON object with "src", "dest", and "body" keys');
  const extra = Object.keys(value).find((key) => !KEYS.has(key));
  if (extra !== undefined) {
    return malformed(text, `has an unexpected key "${extra}" (allowed: src, dest, body, and id)`);
  }
  const { src, dest, body } = value;
  if (typeof src !== 'string') return malformed(text, 'must have a string in its "src" field');
  if (typeof dest !== 'string') return malformed(text, 'must have a string in its "dest" field');
  // As in Maelstrom, treat a missing body as empty.
  if (body === undefined || body === null) {
    return { kind: 'message', message: { src, dest, body: {} }, text: undefined };
  }
  if (!isJsonObject(body)) return malformed(text, `has a "body" that isn't an object`);
  const canForward = value['id'] === undefined && text.startsWith('{');
  return { kind: 'message', message: { src, dest, body }, text: canForward ? text : undefined };
}

function malformed(text: string, problem: string): NodeLine {
  return { kind: 'malformed', reason: `${quoteLine(text)} - this line ${escapeControls(problem)}` };
}

/** Truncates and escapes a line of node output so that it's safe to print. */
function quoteLine(text: string): string {
  return escapeControls(
    text.length > QUOTED_CHARACTERS ? `${text.slice(0, QUOTED_CHARACTERS)}... (truncated)` : text,
  );
}

/** Describes node output that hasn't been terminated by a newline yet. */
export function quoteUnfinished(text: string): string {
  return `${quoteLine(text)} (${text.length} characters with no trailing newline)`;
}

/** Escapes control characters so that the user's terminal doesn't interpret them. */
function escapeControls(text: string): string {
  return text.replaceAll(
    /\p{Cc}/gu,
    (control) => `\\x${control.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}
