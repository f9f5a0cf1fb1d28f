/** Which nodes each rumor reached and missed: the basis of the rumor checks and of the result. */
import type { NodeId } from '../../../core/ids.ts';
import type { RumorId } from '../../../gossip/rumor.ts';
import type { DeliverFact, GossipHistory } from './history.ts';
import { END_OF_RUN, Outages } from '../../outages.ts';

/** How one rumor spread. */
export interface RumorSpread {
  readonly id: RumorId;
  readonly origin: NodeId;
  readonly at: number;
  /** First deliveries, by node. */
  readonly delivered: ReadonlyMap<NodeId, DeliverFact>;
  /** The `ignorant` nodes that were not cut off from the origin at the end. */
  readonly missed: readonly NodeId[];
  /** The nodes that lived to the end without hearing the rumor, reachable or not. */
  readonly ignorant: readonly NodeId[];
  /** The origin died, or was paused until the end, perhaps before any node heard the rumor. */
  readonly originFailed: boolean;
  /** When the origin knew that all living nodes had the rumor; undefined: never. */
  readonly completeAt: number | undefined;
  /** The nodes that the origin considered gone and did not wait for. */
  readonly completeWithout: ReadonlySet<NodeId>;
}

/** The spread of every rumor, in the order in which they started. O(rumors x nodes). */
export function spreadsOf(history: GossipHistory): readonly RumorSpread[] {
  const outages = new Outages(history);
  const delivered = firstDeliveries(history);
  return history.rumors.map(({ id, origin, at }): RumorSpread => {
    const reached = delivered.get(id) ?? new Map<NodeId, DeliverFact>();
    // A restarted origin may hear the rumor that its predecessor started.
    reached.delete(origin);
    const complete = history.nodes.get(origin)?.completed.get(id);
    const ignorant = [...history.nodes.values()]
      .map((node) => node.id)
      .filter((node) => node !== origin && !reached.has(node))
      .filter((node) => history.bornAt(node) <= at && !outages.wasAbsent(node, END_OF_RUN));
    return {
      id,
      origin,
      at,
      delivered: reached,
      missed: ignorant.filter((node) => !outages.wereSeparated(origin, node, END_OF_RUN)),
      ignorant,
      originFailed:
        outages.wasDead(origin, { from: at, to: Infinity }) ||
        outages.wasAbsent(origin, END_OF_RUN),
      completeAt: complete?.at,
      completeWithout: complete?.without ?? new Set(),
    };
  });
}

function firstDeliveries({ nodes }: GossipHistory): Map<RumorId, Map<NodeId, DeliverFact>> {
  const byRumor = new Map<RumorId, Map<NodeId, DeliverFact>>();
  for (const { id: node, delivered } of nodes.values()) {
    for (const fact of delivered) {
      const reached = byRumor.get(fact.id) ?? new Map<NodeId, DeliverFact>();
      if (!reached.has(node)) reached.set(node, fact);
      byRumor.set(fact.id, reached);
    }
  }
  return byRumor;
}
