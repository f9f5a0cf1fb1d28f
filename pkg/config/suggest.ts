/** Suggests corrections for mistyped names. */
import { closest, distance } from 'fastest-levenshtein';

/**
 * Returns `; did you mean ...?` if one of `names` is close to `name`, or '' otherwise. "Close" means an edit distance
 * of at most 2, or a third of the length of `name` if that's more.
 */
export function suggest(name: string, names: readonly string[], prefix = ''): string {
  if (names.length === 0) return '';
  const typed = name.toLowerCase();
  const nearest = closest(typed, [...names]);
  const tolerance = Math.max(2, Math.floor(typed.length / 3));
  const near = distance(typed, nearest) <= Math.min(tolerance, typed.length - 1);
  return near ? `; did you mean ${prefix}${nearest}?` : '';
}

/** Finds the key or value that the user probably meant by `text`. At most two in five letters can differ. */
export function nearestSetting(text: string, candidates: readonly string[]): string | undefined {
  if (candidates.length === 0) return undefined;
  const near = closest(text, [...candidates]);
  return distance(text, near) <= Math.max(1, Math.floor(text.length * 0.4)) ? near : undefined;
}
