/** The state that a node keeps about each peer, and how that state changes. `roster.ts` acts on this state. */
import type { MemberState } from '../../algorithms/membership/claims.ts';
import type { NodeInfo } from '../node-info.ts';

/** A peer's state. The `join`, `reach`, and `state` fields change independently of each other. */
export interface KnownNode {
  readonly node: NodeInfo;
  /**
   * - `pending`: if the peer is in the `all` group, we need to send it a join request.
   * - `joined`: the membership protocol knows the peer, or the peer will contact us.
   * - `unanswered`: the peer left earlier, and hasn't responded to our new join request.
   */
  readonly join: 'pending' | 'joined' | 'unanswered';
  /** Set to `unreachable` when a connection fails, and reset when the peer's next message arrives. */
  readonly reach: 'reachable' | 'unreachable';
  /** The state currently reflected in this node's groups. */
  readonly state: MemberState | 'unknown';
  /** 0 until the member has sent a message. */
  readonly incarnation: number;
}

/** How this node must update its groups after a member changes state. */
export type GroupAction = 'remove' | 'readmit' | 'restore' | 'readmit if absent';

export function newKnownNode(node: NodeInfo): KnownNode {
  return { node, join: 'pending', reach: 'reachable', state: 'unknown', incarnation: 0 };
}

/** @param isSuccessor Whether a new process has replaced the member. */
export function enterState(
  before: KnownNode,
  state: MemberState,
  isSuccessor: boolean,
): { readonly member: KnownNode; readonly action: GroupAction } {
  const member = { ...before, state };
  if (state === 'dead' || state === 'left') {
    // Reset the join state, so that the roster sends a new join request if the member is added to `all` again.
    const join = before.join === 'joined' ? 'pending' : before.join;
    return { member: { ...member, join }, action: 'remove' };
  }
  if (isSuccessor || before.state === 'dead') return { member, action: 'readmit' };
  if (state === 'alive' && before.state !== 'suspect') return { member, action: 'restore' };
  // The member is or was suspect. Readmit it if needed, because it may have been removed as dead before that.
  return { member, action: 'readmit if absent' };
}
