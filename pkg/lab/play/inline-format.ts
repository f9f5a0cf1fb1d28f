/** Formats data on one line without JSON's quotes and braces, such as `(round: 1, value: 0.4)`. */

/** The number of significant digits to show. The trace keeps full precision. */
const DIGITS = 6;

/** Strings longer than `TEXT_MAX` are shortened to their first `PREFIX_CHARS` characters. */
const TEXT_MAX = 100;
const PREFIX_CHARS = 20;

/** Formats the fields of a message or an event, which get no parentheses if there are none. */
export function formatFields(fields: object): string {
  return Object.keys(fields).length === 0 ? '' : formatInline(fields);
}

export function formatInline(value: unknown): string {
  if (typeof value === 'number') return `${Number(value.toPrecision(DIGITS))}`;
  if (typeof value === 'string') return abbreviate(value);
  if (Array.isArray(value)) return `[${abbreviateList(value).map(formatInline).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).map(([name, inner]) => `${name}: ${formatInline(inner)}`);
  return fields.length === 0 ? '{}' : `(${fields.join(', ')})`;
}

/** Abbreviates a long string, such as a rumor's payload. */
export function abbreviate(text: string): string {
  return text.length > TEXT_MAX
    ? `${text.slice(0, PREFIX_CHARS)}… (${text.length} characters)`
    : text;
}

/** Lists of more numbers than this are cut to a few. */
const NUMBERS_MAX = 30;

/** Abbreviates a long list of numbers, such as a point's coordinates. */
export function abbreviateList(list: readonly unknown[]): readonly unknown[] {
  return list.length > NUMBERS_MAX && list.every((it) => typeof it === 'number')
    ? [...list.slice(0, 4), `… (${list.length} numbers)`]
    : list;
}
