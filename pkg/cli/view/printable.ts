/** Text of users' code, files and names must not control the terminal. */

/** Control characters except for tabs and line feeds, and those that reverse the direction of writing. */
const CONTROLS = /[^\P{Cc}\t\n]|[\u202A-\u202E\u2066-\u2069]/gu;

/** Shows control characters as text: `\u001b`. */
export function printable(text: string): string {
  return text.replaceAll(
    CONTROLS,
    (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Plain data with all its strings made printable. Parts that need no change are not copied. */
export function printableData<T>(data: T): T;
export function printableData(data: unknown): unknown {
  if (typeof data === 'string') return printable(data);
  if (typeof data !== 'object' || data === null || !hasControls(data)) return data;
  if (Array.isArray(data)) return data.map((item) => printableData(item));
  return Object.fromEntries(
    Object.entries(data).map(([key, item]) => [printable(key), printableData(item)]),
  );
}

function hasControls(data: unknown): boolean {
  if (typeof data === 'string') return data.search(CONTROLS) >= 0;
  if (typeof data !== 'object' || data === null) return false;
  return Array.isArray(data) ? data.some(hasControls) : Object.entries(data).some(hasControls);
}
