/**
 * Which members a node watches. Each of ten rings orders all members differently, and each member watches its
 * successor in every ring. So at most ten nodes watch a member, whichever nodes have died, and a node needs ten
 * connections for it instead of one to each member (L. Suresh et al. 2018, "Stable and Consistent Membership at
 * Scale with Rapid", section 4.1).
 */
import type { NodeId } from '../../core/ids.ts';
import { hashedFloat, textHash } from '../../core/random.ts';

export const RINGS = 10;

/**
 * The position of a member in a ring is its hash times the factor of that ring, modulo 2^32. The factors are
 * odd, so that different hashes get different positions, and random, so that the rings differ.
 */
const FACTORS = Array.from({ length: RINGS }, (_, ring) => (hashedFloat(ring, 0, 0) * 2 ** 32) | 1);

/**
 * @param others All members except `self`.
 * @returns the members that `self` watches: at most ten, in no particular order, and all of them when there are
 *   ten or fewer. O(others).
 */
export function watchedBy(self: NodeId, others: ReadonlySet<NodeId>): readonly NodeId[] {
  if (others.size <= RINGS) return [...others];
  const own = textHash(self);
  // Positions are random: nodes with neighbouring names may share a machine, and fail together.
  const members = Array.from(others, (id) => ({ id, offset: textHash(id) - own }));
  const watched = new Set<NodeId>();
  for (const factor of FACTORS) {
    let next = self;
    let nearest = Infinity;
    for (const { id, offset } of members) {
      const ahead = Math.imul(offset, factor) >>> 0;
      if (ahead >= nearest) continue;
      next = id;
      nearest = ahead;
    }
    watched.add(next);
  }
  return [...watched];
}
