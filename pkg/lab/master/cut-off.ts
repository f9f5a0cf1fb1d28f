/** Finds the nodes that can never hear from a quorum again. */
import type { NodeId } from '../../core/ids.ts';
import { affects, type LinkFault } from '../../faults/link-switch.ts';

export interface CutOff {
  readonly nodes: readonly NodeId[];
  /** The largest number of nodes that any one node can exchange messages with, including itself. */
  readonly connectedMax: number;
}

/** The faults that last until the end of the run. */
export interface PermanentFaults {
  readonly paused: readonly NodeId[];
  /** The link faults that drop every message. */
  readonly cuts: readonly LinkFault[];
}

export function findCutOff(
  live: readonly NodeId[],
  quorum: number,
  { paused, cuts }: PermanentFaults,
): CutOff {
  const reaches = (from: NodeId, to: NodeId): boolean =>
    from === to || !cuts.some((cut) => affects(cut, { from, to }));
  // A node without a quorum stops sending new values, which can cost other nodes their quorum too.
  const withQuorum = (ids: readonly NodeId[]): readonly NodeId[] => {
    const kept = ids.filter((to) => ids.filter((from) => reaches(from, to)).length >= quorum);
    return kept.length === ids.length ? kept : withQuorum(kept);
  };
  const awake = live.filter((id) => !paused.includes(id));
  const advancing = new Set(withQuorum(awake));
  const sizes = awake.map((a) => awake.filter((b) => reaches(a, b) && reaches(b, a)).length);
  return { nodes: live.filter((id) => !advancing.has(id)), connectedMax: Math.max(0, ...sizes) };
}
