/** Formats data on one line, without the quotes and braces of JSON: `(round: 1, value: 0.4)`. */

/** How many digits of a number are shown. The trace has all of them. */
const DIGITS = 6;

/** The longest string that is shown in full, and how many characters remain of longer ones. */
const TEXT_MAX = 100;
const PREFIX_CHARS = 20;

export function formatInline(value: unknown): string {
  if (typeof value === 'number') return `${Number(value.toPrecision(DIGITS))}`;
  if (typeof value === 'string') return abbreviate(value);
  if (Array.isArray(value)) return `[${value.map(formatInline).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).map(([name, inner]) => `${name}: ${formatInline(inner)}`);
  return fields.length === 0 ? '' : `(${fields.join(', ')})`;
}

/** Abbreviates a long string, such as the payload of a rumor. */
export function abbreviate(text: string): string {
  return text.length > TEXT_MAX
    ? `${text.slice(0, PREFIX_CHARS)}… (${text.length} characters)`
    : text;
}
