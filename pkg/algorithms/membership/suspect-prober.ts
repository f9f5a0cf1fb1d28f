/**
 * Pings suspects until their suspicion times out, so that no member is declared dead that could answer by now.
 * Regular probes are not enough: an unhealthy node probes less often, while the suspicion time stays the same,
 * and the news that a suspect has refuted may have been lost.
 *
 * Lifeguard's buddy system (section IV.C) notifies a suspect of the accusation with its next regular ping. Here
 * an additional ping does so.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Prober } from './prober.ts';
import type { MessageComposer } from './message-composer.ts';
import type { MembershipContext } from './context.ts';

/** The timer for pings to suspects. */
export const INQUIRY_TIMER = 'inquiry';

interface SuspectProberParts extends MembershipContext {
  readonly composer: MessageComposer;
  readonly prober: Prober;
}

export class SuspectProber {
  readonly #parts: SuspectProberParts;

  constructor(parts: SuspectProberParts) {
    this.#parts = parts;
  }

  /** While there are suspects, pings them once per period of a healthy node. */
  ensureTimer(): void {
    const { effects, settings, suspicions } = this.#parts;
    if (suspicions.size > 0 && !effects.isSet(INQUIRY_TIMER)) {
      effects.setTimer(INQUIRY_TIMER, settings.probeMs);
    }
  }

  /**
   * Pings the suspects that are contacts of this node. Any other suspect would need a new connection to each
   * node that probes it. So those suspicions are sent to one member instead, which corrects this node if it
   * knows better.
   */
  probeSuspects(): void {
    const { members, suspicions, composer, prober, random } = this.#parts;
    const unconnected: NodeId[] = [];
    for (const id of suspicions.keys()) {
      if (members.contacts.has(id)) prober.ping(id);
      else unconnected.push(id);
    }
    if (unconnected.length === 0) return;
    for (const id of members.sample(1, random)) composer.sendUpdates(id, unconnected);
  }

  stop(): void {
    this.#parts.effects.clearTimer(INQUIRY_TIMER);
  }
}
