/** What the sequence diagrams of failed runs and of counterexamples have in common. */
import { objectOf } from '../../checkers/record-fields.ts';
import type { Json } from '../../core/json.ts';
import { truncate } from './text.ts';

/** A row has at most so many lines of one sort, each of at most so many characters. */
const [LINES_MAX, CHARS_MAX] = [10, 300];

export function shortenedLines(lines: readonly string[]): readonly string[] {
  const more = lines.length <= LINES_MAX ? [] : [`and ${lines.length - LINES_MAX + 1} more`];
  return [...lines.slice(0, LINES_MAX - more.length), ...more].map((line) =>
    truncate(line, CHARS_MAX),
  );
}

/** The word on an arrow: the type of a message, or else its first field. */
export function messageLabel(body: Json): string {
  const fields = objectOf(body);
  const [first] = Array.isArray(body) ? body : [fields === undefined ? body : undefined];
  const label: unknown =
    fields?.['type'] ?? fields?.['kind'] ?? first ?? Object.keys(fields ?? {})[0];
  return typeof label === 'string' || typeof label === 'number' ? String(label) : '';
}
