/** Helpers shared by the sequence diagrams for failed runs and counterexamples. */
import { objectOf } from '../../checkers/record-fields.ts';
import type { Json } from '../../core/json.ts';
import { truncate } from './text.ts';

/** The maximum number of lines of each type in a row, and the maximum length of each line. */
const [LINES_MAX, CHARS_MAX] = [10, 300];

export function shortenedLines(lines: readonly string[]): readonly string[] {
  const more = lines.length <= LINES_MAX ? [] : [`and ${lines.length - LINES_MAX + 1} more`];
  return [...lines.slice(0, LINES_MAX - more.length), ...more].map((line) =>
    truncate(line, CHARS_MAX),
  );
}

/** Returns the label for a message's arrow: the message type, or its first field if it has no type. */
export function messageLabel(body: Json): string {
  const fields = objectOf(body);
  const [first] = Array.isArray(body) ? body : [fields === undefined ? body : undefined];
  const label: unknown =
    fields?.['type'] ?? fields?.['kind'] ?? first ?? Object.keys(fields ?? {})[0];
  return typeof label === 'string' || typeof label === 'number' ? String(label) : '';
}
