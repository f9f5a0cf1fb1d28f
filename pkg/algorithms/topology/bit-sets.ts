/**
 * Sets of small numbers stored as bitmasks, for searches that visit many sets. Members must be less than 30, so that
 * every set and its complement are positive integers.
 */

/** The set {0, ..., n - 1}, for n up to 30. */
export function firstBits(n: number): number {
  return (1 << n) - 1;
}

/** Returns the number of members in a set (Warren, "Hacker's Delight", 5-1). */
export function bitCount(set: number): number {
  const pairs = set - ((set >>> 1) & 0x55555555);
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

/** Returns the smallest member of a nonempty set. */
export function lowestBit(set: number): number {
  return 31 - Math.clz32(set & -set);
}

/** Returns the members in ascending order. */
export function membersOf(set: number): readonly number[] {
  const members: number[] = [];
  for (let rest = set; rest !== 0; rest &= rest - 1) members.push(lowestBit(rest));
  return members;
}

export function setOf(members: readonly number[]): number {
  return members.reduce((set, member) => set | (1 << member), 0);
}

/** Yields every k-element subset of {0, ..., n - 1}, in ascending order of bitmask. */
export function* subsets(n: number, k: number): Generator<number, void> {
  if (k > n) return;
  let set = firstBits(k);
  while (set <= firstBits(n)) {
    yield set;
    if (set === 0) return;
    // Gosper's hack: move the top bit of the lowest run of ones up by one, and shift the rest of the run to bit 0.
    const low = set & -set;
    const moved = set + low;
    set = moved | (((set ^ moved) >>> 2) / low);
  }
}
