/**
 * The complete incarnation state machine, written as pure functions. A claim is a statement about a member's state in
 * a given incarnation, and these functions determine what happens when a node receives one.
 *
 * Claims about a member are totally ordered, first by incarnation and then by alive < suspect < dead < left. Merging
 * two claims keeps the later one (their join), so duplicated or reordered claims are harmless and views never regress.
 * Only the member itself can raise its incarnation. It picks an incarnation that's higher than the one in any claim
 * that it has received about itself. See A. Das, I. Gupta, A. Motivala 2002, "SWIM", section 4.2. In SWIM, a confirmed
 * failure overrides every incarnation, so a process can never rejoin under the same name. Our protocol lets it rejoin.
 *
 * There is one exception to the merge rule: a node never declares a live member dead based only on another node's
 * report. Instead, the member becomes a suspect and has until the local suspicion timeout to refute the claim.
 */

export type MemberState = 'alive' | 'suspect' | 'dead' | 'left';

/** A member's state in a given incarnation. Incarnation 0 means that the member hasn't sent a message yet. */
export interface MemberClaim {
  readonly state: MemberState;
  readonly incarnation: number;
}

/**
 * How to react to a claim: disseminate it because it's new, send a correction because it contradicts newer information,
 * or do nothing.
 */
export type ClaimReaction = 'pass on' | 'correct' | 'nothing';

const RANKS: Readonly<Record<MemberState, number>> = { alive: 0, suspect: 1, dead: 2, left: 3 };

/** Compares two claims about the same member. Returns a positive number if `a` is later, or 0 if they're equal. */
export function compareClaims(a: MemberClaim, b: MemberClaim): number {
  return a.incarnation - b.incarnation || RANKS[a.state] - RANKS[b.state];
}

/** Whether the member is alive or only suspected. */
export function isLiving({ state }: MemberClaim): boolean {
  return state === 'alive' || state === 'suspect';
}

/**
 * Merges a received claim about another member with the `known` claim, if there is one. A `dead` claim is recorded even
 * for an unknown member, because otherwise a stale update could resurrect the member.
 */
export function applyClaim(
  known: MemberClaim | undefined,
  received: MemberClaim,
): { known: MemberClaim; reaction: ClaimReaction } {
  if (known === undefined) return { known: received, reaction: 'pass on' };
  const effective =
    isLiving(known) && received.state === 'dead' ? suspectClaim(received) : received;
  if (compareClaims(effective, known) > 0) return { known: effective, reaction: 'pass on' };
  return { known, reaction: contradicts(known, received) ? 'correct' : 'nothing' };
}

/**
 * Handles a claim about this node. If the claim says that the node isn't alive in its current incarnation, or if the
 * claim has a higher incarnation, the node refutes the claim by moving to an even higher incarnation. Even `alive`
 * claims trigger this, so a restarted process overtakes the incarnation of its previous process. A node that has left
 * ignores all claims.
 */
export function applyClaimAboutSelf(
  own: MemberClaim,
  received: MemberClaim,
): { known: MemberClaim; reaction: ClaimReaction } {
  if (own.state === 'left') return { known: own, reaction: 'nothing' };
  const above = received.incarnation > own.incarnation;
  const accused = received.incarnation === own.incarnation && received.state !== 'alive';
  if (!above && !accused) {
    return { known: own, reaction: received.state === 'alive' ? 'nothing' : 'correct' };
  }
  return { known: { state: 'alive', incarnation: received.incarnation + 1 }, reaction: 'correct' };
}

/** Returns a claim that marks a member as a suspect in its known incarnation. */
export function suspectClaim({ incarnation }: MemberClaim): MemberClaim {
  return { state: 'suspect', incarnation };
}

/** Returns a claim that declares a suspect dead, after it has failed to refute the suspicion. */
export function deadClaim({ incarnation }: MemberClaim): MemberClaim {
  return { state: 'dead', incarnation };
}

/** Whether the sender's claim revives a dead member or repeats a refuted accusation. */
function contradicts(known: MemberClaim, received: MemberClaim): boolean {
  if (compareClaims(received, known) >= 0) return false;
  return received.state === 'alive' ? !isLiving(known) : known.state === 'alive';
}
