/** Escapes control characters so that text from user code, files, and names can't control the terminal. */

/** Matches control characters other than tab and newline, and bidirectional text controls. */
const CONTROLS = /[^\P{Cc}\t\n]|[\u202A-\u202E\u2066-\u2069]/gu;

/** Replaces control characters with escape sequences such as `\u001b`. */
export function printable(text: string): string {
  return text.replaceAll(
    CONTROLS,
    (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Applies `printable` to every string in plain data. Parts that don't change aren't copied. */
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
