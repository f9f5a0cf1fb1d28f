/** Finds the rumors that didn't reach a surviving, reachable node, which a reliable mode must never allow. */
import { graphOf } from '../../../algorithms/gossip/neighbours.ts';
import type { NodeId } from '../../../core/ids.ts';
import { itemAt } from '../../../core/item-at.ts';
import { names } from '../../../core/wording.ts';
import { type Miss, noDeadlineExcuse } from './claimed-coverage.ts';
import type { GossipHistory } from './history.ts';
import { strandedExcuse } from './joins.ts';
import { RumorDeadline } from './rumor-deadline.ts';
import { type RumorSpread, spreadsOf } from './rumor-spread.ts';
import { duration } from '../../../core/rounding.ts';

/** It's acceptable for a rumor to die out if its origin and all its recipients failed, because no node can forward it. */
export function hasDiedOut(
  history: GossipHistory,
  { originFailed, delivered, at }: RumorSpread,
): boolean {
  return (
    originFailed &&
    [...delivered.keys()].every(
      (id) => !history.active.includes(id) || history.bornAt(id) > (delivered.get(id)?.at ?? at),
    )
  );
}

/** @param timeExcuse Explains why a rumor that started at the given time may not have had long enough. */
export function missesOf(
  history: GossipHistory,
  spreads: readonly RumorSpread[],
  timeExcuse: (at: number) => string | undefined,
): readonly Miss[] {
  return spreads.flatMap((spread) => {
    const { id, at, missed } = spread;
    if (missed.length === 0 || hasDiedOut(history, spread)) return [];
    const reasons = missed.map((node) => strandedExcuse(history, [node, spread.origin]));
    const excuse = timeExcuse(at) ?? (reasons.includes(undefined) ? undefined : reasons[0]);
    return [{ what: `Rumor ${id} never reached ${names(missed)}`, excuse }];
  });
}

/** Returns undefined if faults left no rumor with a node that it had to reach. */
export function customMisses(history: GossipHistory): readonly Miss[] | undefined {
  const spreads = spreadsOf(history).map((spread) => ({
    ...spread,
    missed: reachableMisses(history, spread),
  }));
  const isTested = (spread: RumorSpread): boolean =>
    spread.delivered.size + spread.missed.length > 0 && !hasDiedOut(history, spread);
  if (!spreads.some(isTested)) return undefined;
  if (history.timeline.end?.quiescent === true) return missesOf(history, spreads, () => undefined);
  if (history.timeline.end?.timedOut === true)
    return missesOf(history, spreads, () => undefined).map(({ what, excuse }) => ({
      what: `${what} in ${duration(history.endsAt)}. If the nodes are only slow, raise gossip.settleMs`,
      excuse,
    }));
  const deadline = new RumorDeadline(history);
  const excuse = noDeadlineExcuse(history.plan, history.endsAt);
  return missesOf(history, spreads, (at) => excuse ?? deadline.excuseFor(at));
}

/**
 * Lists the running nodes that lack a rumor, although a path of running nodes and working edges leads to them from a
 * node that has it. That includes a node that has restarted.
 */
function reachableMisses(
  history: GossipHistory,
  { ignorant, informed, origin }: RumorSpread,
): readonly NodeId[] {
  const { plan, timeline } = history;
  const { active } = history;
  const missed = ignorant.filter((id) => active.includes(id) && !history.isCutOff(origin, id));
  const graph = graphOf(plan.rumors?.topology, plan.ids.length);
  if (missed.length === 0 || (graph === undefined && timeline.links.faults.length === 0))
    return missed;
  const unreached = new Set(active);
  const reached = new Set(informed.filter((id) => unreached.delete(id)));
  const numbers = new Map(plan.ids.map((id, i) => [id, i]));
  for (const from of reached) {
    const peers = graph?.[numbers.get(from) ?? -1]?.map((i) => itemAt(plan.ids, i)) ?? unreached;
    for (const to of peers)
      if (!timeline.links.endsBlocked(from, to) && unreached.delete(to)) reached.add(to);
  }
  return missed.filter((id) => reached.has(id));
}
