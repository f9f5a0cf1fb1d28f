/**
 * Keeps pinging suspects until their suspicion times out, so that a member that has recovered isn't declared dead.
 * Regular probes aren't enough, because an unhealthy node probes less often while the suspicion timeout stays the same,
 * and because a suspect's refutation might have been lost.
 *
 * Lifeguard's buddy system (section IV.C) tells a suspect about the suspicion in the next regular ping. We send an
 * extra ping instead.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Prober } from './prober.ts';
import type { MessageComposer } from './message-composer.ts';
import type { MembershipContext } from './context.ts';

/** The timer for pings to suspects. */
export const SUSPECT_PROBE_TIMER = 'inquiry';

interface SuspectProberParts extends MembershipContext {
  readonly composer: MessageComposer;
  readonly prober: Prober;
}

export class SuspectProber {
  readonly #parts: SuspectProberParts;

  constructor(parts: SuspectProberParts) {
    this.#parts = parts;
  }

  /** Schedules the next pings while there are suspects. The interval is `probeMs`, regardless of local health. */
  ensureTimer(): void {
    const { effects, settings, suspicions } = this.#parts;
    if (suspicions.size > 0 && !effects.isSet(SUSPECT_PROBE_TIMER)) {
      effects.setTimer(SUSPECT_PROBE_TIMER, settings.probeMs);
    }
  }

  /**
   * Pings each suspect that has already sent this node a message. Other suspects aren't pinged, because they would have
   * to accept a new connection from every node that probes them. Instead, this node reports them to one random member,
   * which responds with a correction if it has newer information.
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
    this.#parts.effects.clearTimer(SUSPECT_PROBE_TIMER);
  }
}
