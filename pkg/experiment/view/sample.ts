/** Samples items for figures that would be unreadable with all of them. */

/** More curves would blur together. */
export const CURVES_MAX = 200;

/** At most `max` evenly spaced items in their order, including the first and the last. */
export function sampleOf<T>(items: readonly T[], max = CURVES_MAX): readonly T[] {
  if (items.length <= max) return items;
  return Array.from(
    { length: max },
    (_, i) => items[Math.round((i * (items.length - 1)) / (max - 1))],
  ).filter((item) => item !== undefined);
}

/** A sentence for a caption about how many items are shown, with a leading space; empty if all are. */
export function samplingNote(shown: number, all: number, nouns: string): string {
  return shown === all ? '' : ` ${shown} of the ${all} ${nouns} are shown.`;
}
