/** Finds the periods in which a node looked dead to all the others: it had crashed, was paused, or was unplugged. */
import type { NodeId } from '../../../core/ids.ts';
import { groupBy } from '../../../core/maps.ts';
import type { GossipHistory } from './history.ts';
import type { NodeSpan } from '../../../trace/timeline.ts';
import { mergeSpans, overlaps } from '../../../trace/spans.ts';
import { oncePerHistory } from '../../../checkers/derived.ts';
import { dropsEverything } from '../../../faults/traits.ts';
import { isIsolated } from '../../../trace/link-states.ts';

export interface NodeOutage extends NodeSpan {
  /** If the node was cut off from everyone, the nodes that were cut off at the same moment, including itself. */
  readonly unplugged?: readonly NodeId[] | undefined;
}

/** Returns the outages that lasted at least `shortestMs`, in order. */
export function nodeOutagesOf(history: GossipHistory, shortestMs: number): readonly NodeOutage[] {
  const { timeline, endsAt } = history;
  const isolations = isolationsOf(history).filter(
    ({ from, to }) => (to === Infinity ? to : Math.min(to, endsAt)) - from >= shortestMs,
  );
  const all: readonly NodeOutage[] = [
    ...timeline.absences,
    ...isolations.map((span) => ({
      ...span,
      unplugged: isolations.filter(({ from }) => from === span.from).map(({ id }) => id),
    })),
  ];
  return [...groupBy(all, ({ id }) => id).values()]
    .flatMap((own) => mergeSpans(own, (a, b) => ({ ...a, unplugged: a.unplugged ?? b.unplugged })))
    .filter(({ from, to }) => to - from >= shortestMs)
    .toSorted((a, b) => a.from - b.from);
}

/**
 * Counts the times that a node was paused or cut off while nobody tried to reach it. The timeline omits those faults,
 * because they had no effect, but a detector that probes less often has more of them.
 */
export function unnoticedOutageCount(history: GossipHistory): number {
  const { timeline, plan } = history;
  const known = nodeOutagesOf(history, 0);
  const spans = timeline.scheduled.flatMap(({ action, nodes, from, to }) => {
    const isCutOff = (id: NodeId): boolean =>
      action.kind === 'pause' ||
      (dropsEverything(action) && isIsolated([{ action, nodes }], id, plan.ids));
    return nodes.filter(isCutOff).map((id) => ({ id, from, to }));
  });
  return [...groupBy(spans, ({ id }) => id).values()]
    .flatMap((own) => mergeSpans(own, (first) => first))
    .filter(
      (span) =>
        timeline.joinedAt(span.id) < span.from &&
        !known.some((it) => it.id === span.id && overlaps(it, span)),
    ).length;
}

/** A node that didn't respond to the master may still have reached its peers, so it doesn't count. */
const isolationsOf = oncePerHistory(({ timeline, plan }: GossipHistory): readonly NodeSpan[] =>
  timeline.links
    .isolations(plan.ids)
    // Nobody can miss a node that has been cut off ever since it joined.
    .filter(({ id, from }) => timeline.joinedAt(id) < from)
    .filter((span) => !timeline.unresponsive.some((it) => it.id === span.id && overlaps(it, span))),
);
