/** Each node's view of the others over time: the basis of the membership checks. */
import type { NodeId } from '../../../core/ids.ts';
import { isGone, type GossipHistory, type MemberFact } from './history.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** How an observer saw a member from `at` on. */
export interface ViewChange extends MemberFact {
  readonly observer: NodeId;
}

/** The view changes of all nodes, in order of time. */
export function viewChanges({ nodes }: GossipHistory): readonly ViewChange[] {
  return [...nodes.values()]
    .flatMap(({ id: observer, members }) => members.map((fact) => ({ ...fact, observer })))
    .toSorted((a, b) => a.at - b.at);
}

/** A node's last known state of another node, if any. */
export function lastSeen(
  history: GossipHistory,
  observer: NodeId,
  subject: NodeId,
): MemberFact | undefined {
  return history.nodes.get(observer)?.members.findLast(({ id }) => id === subject);
}

/** The number of different membership views among the participating nodes, from a given time on. */
interface ViewCount {
  readonly atMs: number;
  readonly distinct: number;
}

export interface ViewsReport {
  /** The number of distinct sets of living members that nodes held, once they had learned of all members. */
  readonly ever: number;
  /** The number of distinct views over time, limited to its first `CHANGES_MAX` changes. */
  readonly overTime: readonly ViewCount[];
}

const CHANGES_MAX = 500;

/**
 * Measures how well the nodes agreed on who is alive. If all nodes see the same changes in the same order, each change
 * adds one view. More views show that the nodes disagreed in between (Rapid, ATC 2018, section 7).
 */
export function measureViews(history: GossipHistory): ViewsReport {
  const ever = new Set<string>();
  const overTime: ViewCount[] = [];
  const alive = new Map<NodeId, Set<NodeId>>();
  const current = new Map<NodeId, string>();
  for (const change of viewChanges(history)) {
    const { observer, id, at } = change;
    const view = getOrInsert(alive, observer, () => new Set([observer]));
    if (isGone(change)) view.delete(id);
    else view.add(id);
    // Until its view is complete for the first time, a node is still discovering its peers.
    if (!current.has(observer) && view.size < history.plan.ids.length) continue;
    const text = [...view].toSorted().join(' ');
    ever.add(text);
    current.set(observer, text);
    const now = { from: at, to: at };
    const present = [...current].filter(([node]) => !history.timeline.wasAbsent(node, now));
    const distinct = new Set(present.map(([, seen]) => seen)).size;
    if (distinct !== overTime.at(-1)?.distinct && overTime.length < CHANGES_MAX) {
      overTime.push({ atMs: at, distinct });
    }
  }
  return { ever: ever.size, overTime };
}
