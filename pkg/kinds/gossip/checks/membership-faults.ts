/**
 * What the faults of a run can have done to membership. A node is suspected only if a probe fails, so a fault matters
 * once it outlasts the timeout of a probe.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { GossipHistory } from './history.ts';
import type { LinkQuality } from '../../../trace/link-states.ts';
import { MEMBERSHIP_DEFAULTS } from '../../../algorithms/membership/settings.ts';
import { type Span, WHOLE_RUN, coveredMs, overlaps } from '../../../trace/spans.ts';
import type { Timeline } from '../../../trace/timeline.ts';
import type { ViewChange } from './membership-views.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** A node that loses this share of its messages is indistinguishable from a dead one. */
const SEVERE_LOSS_SHARE = 0.5;

/** How long after a fault it may still cause a suspicion or a removal. */
const AFTERMATH_MS = 5000;

/** The shortest time in which a suspicion can expire if losses keep it from being refuted. */
const UNREFUTED_MS = 1000;

/** An upper bound on the consecutive messages that it takes to notice a death. */
const HOPS = 10;

export class MembershipFaults {
  readonly #timeline: Timeline;
  readonly #ids: readonly NodeId[];
  readonly #timeoutMs: number;
  readonly #isSevere: (quality: LinkQuality) => boolean;
  readonly #splits: readonly Span[];
  readonly #severeSpans: readonly Span[];
  readonly #severeSpansOf = new Map<NodeId, readonly Span[]>();

  constructor({ timeline, plan }: GossipHistory) {
    const { ids, membership, loss, delayMs = 0 } = plan;
    // With this delay, a probe and its reply take at least a whole probe period.
    const lateMs = (membership?.probeMs ?? MEMBERSHIP_DEFAULTS.probeMs) / 2;
    this.#timeline = timeline;
    this.#ids = ids;
    this.#timeoutMs = membership?.timeoutMs ?? MEMBERSHIP_DEFAULTS.directMs;
    this.#isSevere = (added) =>
      1 - (1 - loss) * (1 - added.loss) >= SEVERE_LOSS_SHARE || delayMs + added.delayMs >= lateMs;
    this.#splits = timeline.links.splits(ids);
    this.#severeSpans = this.#isSevere({ loss: 0, delayMs: 0 })
      ? [WHOLE_RUN]
      : timeline.links.badSpans(ids, ids, this.#isSevere);
  }

  /**
   * Whether an accusation was justified: one of the two nodes had been away, or the network had been split. Any split
   * counts, because accusations across it also spread to nodes that can reach the accused.
   */
  justifies({ id, observer, at }: ViewChange): boolean {
    const away = this.#timeline.absences.filter((span) => span.id === id || span.id === observer);
    const window = { from: at - AFTERMATH_MS, to: at };
    // A dead process refuses connections at once, so its peers need no timeout.
    return (
      [id, observer].some((node) => this.#timeline.wasDead(node, window)) ||
      this.#failsProbes([...away, ...this.#splits], window)
    );
  }

  /** Whether some links were so bad shortly before this time that a living node looked dead. */
  hadSevereLinks(at: number): boolean {
    return (
      this.#severeSpans.some((span) => overlaps(span, { from: at - UNREFUTED_MS, to: at })) &&
      this.#failsProbes(this.#severeSpans, { from: at - AFTERMATH_MS, to: at })
    );
  }

  /** Whether a node was dead, paused, overloaded, badly linked or cut off from `peer`, and so could not do its part. */
  wasInTrouble(id: NodeId, peer: NodeId, span: Span): boolean {
    const { links } = this.#timeline;
    const severe = getOrInsert(this.#severeSpansOf, id, () =>
      links.badSpans([id], [id], this.#isSevere),
    );
    const troubles = [...this.#stallsOf(id), ...severe, ...links.separations(id, peer, this.#ids)];
    return this.#timeline.wasDead(id, span) || this.#failsProbes(troubles, span);
  }

  /** By how much lesser faults can have delayed a node, in ms; Infinity if it lost messages. */
  delayOf(id: NodeId, span: Span): number {
    const { links } = this.#timeline;
    const { loss, delayMs } = links.worstQuality(id, this.#ids, span);
    if (loss > 0 || this.#splits.some((split) => overlaps(split, span))) return Infinity;
    return coveredMs(this.#stallsOf(id), span) + HOPS * delayMs;
  }

  #stallsOf(id: NodeId): readonly Span[] {
    return [...this.#timeline.pauses, ...this.#timeline.burns].filter((span) => span.id === id);
  }

  /** Whether the faults in this window, with the parts that began before it, together outlast a timeout. */
  #failsProbes(faults: readonly Span[], window: Span): boolean {
    const touching = faults.filter((span) => overlaps(span, window));
    return coveredMs(touching, { from: 0, to: window.to }) >= this.#timeoutMs;
  }
}
