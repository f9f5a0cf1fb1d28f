/** Samples items for figures that would be unreadable with all of them. */

/** The maximum number of curves in a figure. Any more would blur together. */
export const CURVES_MAX = 200;

/** Returns up to `max` evenly spaced items in their original order, including the first and the last. */
export function sampleOf<T>(items: readonly T[], max = CURVES_MAX): readonly T[] {
  if (items.length <= max) return items;
  return Array.from(
    { length: max },
    (_, i) => items[Math.round((i * (items.length - 1)) / Math.max(1, max - 1))],
  ).filter((item) => item !== undefined);
}

/** Returns a figure's caption, and says so in both if it shows only some of its items. */
export function sampledCaption(
  caption: string,
  shown: number,
  all: number,
  nouns: string,
): { readonly caption: string; readonly isSample?: true } {
  return shown === all
    ? { caption }
    : { caption: `${caption} Showing ${shown} of ${all} ${nouns}.`, isSample: true };
}

/** The most text that a page carries only so that a saved file can have it. More would make the page slow to load. */
const SAVED_CHARS_MAX = 4_000_000;

/** Writes each value as JSON, or returns undefined if that's too much for a page. */
export function savedJson(values: Iterable<unknown>): readonly string[] | undefined {
  const texts: string[] = [];
  let chars = 0;
  for (const value of values) {
    const text = JSON.stringify(value) ?? '';
    if ((chars += text.length) > SAVED_CHARS_MAX) return undefined;
    texts.push(text);
  }
  return texts;
}
