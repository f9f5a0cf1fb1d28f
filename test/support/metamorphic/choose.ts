/** Makes seeded choices from lists. */
import type { Random } from '../../../pkg/core/random.ts';

export function chooseOne<T>(random: Random, items: readonly T[]): T {
  return items[random.integer(items.length)]!;
}

/** Chooses between 1 and `countMax` items, and returns them in random order. */
export function chooseSome<T>(random: Random, items: readonly T[], countMax: number): T[] {
  return random.shuffle(items).slice(0, 1 + random.integer(countMax));
}

/** Maps up to `countMax` of the old names to distinct new names. */
export function chooseRenames(
  random: Random,
  oldNames: Iterable<string>,
  newNames: readonly string[],
  countMax: number,
): ReadonlyMap<string, string> {
  const chosen = chooseSome(random, [...new Set(oldNames)], Math.min(countMax, newNames.length));
  const shuffled = random.shuffle(newNames);
  return new Map(chosen.slice(0, shuffled.length).map((name, i) => [name, shuffled[i]!]));
}

export function formatRenames(renames: ReadonlyMap<string, string>): string {
  return [...renames].map(([from, to]) => `${from} to ${to}`).join(', ');
}
