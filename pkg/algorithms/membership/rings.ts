/**
 * Chooses the members that a node monitors. Members are arranged in ten rings, each in a different order, and each
 * member monitors its successor in every ring. No matter which nodes have failed, a member has at most ten monitors,
 * and a node needs only ten connections for monitoring rather than one per member (L. Suresh et al. 2018, "Stable and
 * Consistent Membership at Scale with Rapid", section 4.1).
 */
import type { NodeId } from '../../core/ids.ts';
import { hashedFloat, textHash } from '../../core/random.ts';

export const RINGS = 10;

/**
 * A member's position in a ring is its hash times the ring's factor, modulo 2^32. The factors are odd so that distinct
 * hashes map to distinct positions, and random so that each ring has a different order.
 */
const FACTORS = Array.from({ length: RINGS }, (_, ring) => (hashedFloat(ring, 0, 0) * 2 ** 32) | 1);

/**
 * @param others All members except `self`.
 * @returns up to ten members for `self` to monitor, in no particular order. If there are ten or fewer other members,
 *   `self` monitors all of them. O(others).
 */
export function watchedBy(self: NodeId, others: ReadonlySet<NodeId>): readonly NodeId[] {
  if (others.size <= RINGS) return [...others];
  const own = textHash(self);
  // Order members by hash, because nodes with similar names might share a machine and fail together.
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
