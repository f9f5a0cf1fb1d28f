/** Plans when each rumor starts, and at which node. */
import type { Publication } from '../../algorithms/gossip/plan.ts';
import { millis, type NodeId } from '../../core/ids.ts';
import { itemAt } from '../../core/item-at.ts';
import { getOrInsert } from '../../core/maps.ts';
import { type Random, pick } from '../../core/random.ts';
import { joinTimesOf, type ScheduledFault } from '../../faults/schedule.ts';
import type { Span } from '../../trace/spans.ts';
import { rumorStartMs } from './duration.ts';
import type { GossipConfig } from './schema.ts';
import { isKilling } from '../../faults/traits.ts';

/** Over TCP, a join can be this late, so a newcomer starts rumors sooner only if no other node can. */
const JOIN_LAG_MS = 500;

/**
 * Schedules the rumors at regular intervals, and assigns their origins at random or in round-robin order, among the
 * nodes that have joined by then. If it's the turn of a node that's scheduled to be down, the next live node starts its
 * rumor, as in a large-scale run.
 */
export function planPublications(
  messages: NonNullable<GossipConfig['gossip']>['messages'],
  all: readonly NodeId[],
  schedule: readonly ScheduledFault[],
  random: Random,
): readonly Publication[] {
  const { count, from } = messages;
  const joinTimes = joinTimesOf(schedule);
  const downtimes = downtimesOf(schedule);
  const joinedBefore = (ms: number): readonly NodeId[] =>
    joinTimes.size === 0 ? all : all.filter((id) => (joinTimes.get(id) ?? -Infinity) < ms);
  return Array.from({ length: count }, (_, index) => {
    const atMs = millis(rumorStartMs(index, messages));
    const isAlive = (id: NodeId): boolean =>
      !downtimes.get(id)?.some((span) => span.from <= atMs && atMs <= span.to);
    const settled = joinedBefore(atMs - JOIN_LAG_MS);
    const ids = settled.some(isAlive) ? settled : joinedBefore(atMs);
    const origins = typeof from === 'string' ? ids : from;
    const node = itemAt(origins, index % origins.length);
    if (from === 'random' && ids.some(isAlive))
      return { node: pick(downtimes.size === 0 ? ids : ids.filter(isAlive), random), atMs };
    if (isAlive(node)) return { node, atMs };
    return { node: ids.slice(ids.indexOf(node)).find(isAlive) ?? ids.find(isAlive) ?? node, atMs };
  });
}

function downtimesOf(schedule: readonly ScheduledFault[]): ReadonlyMap<NodeId, readonly Span[]> {
  const downtimes = new Map<NodeId, Span[]>();
  for (const { action, nodes, when, forMs = Infinity } of schedule) {
    if (!isKilling(action.kind) || when.kind !== 'time') continue;
    const to = action.kind === 'crash' ? Infinity : (when.latestMs ?? when.ms) + forMs;
    for (const id of nodes) getOrInsert(downtimes, id, () => []).push({ from: when.ms, to });
  }
  return downtimes;
}
