/** What a node knows about another one, and how that changes. `roster.ts` acts on it. */
import type { MemberState } from '../algorithms/membership/claims.ts';
import type { NodeInfo } from './node-info.ts';

/** `join`, `reach` and `state` change independently of each other. */
export interface KnownNode {
  readonly node: NodeInfo;
  /**
   * - `pending`: has to be joined if it is in `all`.
   * - `joined`: membership knows it, or it will contact this node itself.
   * - `unanswered`: has left earlier, and has not answered since it was joined again.
   */
  readonly join: 'pending' | 'joined' | 'unanswered';
  /** `unreachable` from a failed connection until its next message. */
  readonly reach: 'reachable' | 'unreachable';
  /** The state that the groups reflect. */
  readonly state: MemberState | 'unknown';
  /** 0 until the member has sent a message. */
  readonly incarnation: number;
}

/** What the groups of this node have to do about a member. */
export type GroupAction = 'remove' | 'readmit' | 'restore' | 'readmit if absent';

export function newKnownNode(node: NodeInfo): KnownNode {
  return { node, join: 'pending', reach: 'reachable', state: 'unknown', incarnation: 0 };
}

/** @param isSuccessor A new process has replaced the member. */
export function enterState(
  before: KnownNode,
  state: MemberState,
  isSuccessor: boolean,
): { readonly member: KnownNode; readonly action: GroupAction } {
  const member = { ...before, state };
  if (state === 'dead' || state === 'left') {
    // If it is in `all` again at the next check, it has to be joined again.
    const join = before.join === 'joined' ? 'pending' : before.join;
    return { member: { ...member, join }, action: 'remove' };
  }
  if (isSuccessor || before.state === 'dead') return { member, action: 'readmit' };
  if (state === 'alive' && before.state !== 'suspect') return { member, action: 'restore' };
  // If it was dead before it was suspect, its readmission is in progress, or has failed.
  return { member, action: 'readmit if absent' };
}
