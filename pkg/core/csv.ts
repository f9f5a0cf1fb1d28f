/** Formats lines for CSV files (RFC 4180). */

/**
 * Formats one CSV row. Numbers keep all their digits, and values other than strings and numbers are written as JSON. A
 * string that a spreadsheet would evaluate as a formula is prefixed with an apostrophe.
 */
export function csvLine(values: readonly unknown[]): string {
  return `${values.map(field).join(',')}\r\n`;
}

/** Returns what a cell shows for a value. */
export function csvValue(value: unknown): string | number {
  return typeof value === 'string' || typeof value === 'number' ? value : JSON.stringify(value);
}

/** Matches what a spreadsheet would evaluate as a formula, except signed numbers and fractions. */
const FORMULA = /^[=+\-@\t\r\n](?!\d+(?:[./]\d+)?(?:e[+-]?\d+)?$)/i;

function field(value: unknown): string {
  const given = typeof value === 'string' ? value : JSON.stringify(value);
  const text = typeof value === 'string' && FORMULA.test(value) ? `'${given}` : given;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
