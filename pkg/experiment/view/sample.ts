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

/** Returns a caption sentence that says how many items are shown, or '' if all are. It starts with a space. */
export function samplingNote(shown: number, all: number, nouns: string): string {
  return shown === all ? '' : ` Showing ${shown} of ${all} ${nouns}.`;
}
