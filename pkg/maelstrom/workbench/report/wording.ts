/** Helpers for the sentences of reports: the order of node names, lists with "and", and plurals. */

/** Sorts by number: n2 before n10. */
export function compareNames(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true });
}

/** `n1`, `n1 and n2`, `n1, n2 and n3`. */
export function joinWithAnd(all: readonly string[]): string {
  const last = all.at(-1) ?? 'nobody';
  return all.length < 2 ? last : `${all.slice(0, -1).join(', ')} and ${last}`;
}

/** `1 value`, `3 values`. */
export function countText(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
