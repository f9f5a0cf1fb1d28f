/**
 * Anti-entropy: repairs the views that piggybacked news did not reach. Every ping compares views by checksum. If
 * they differ although no news is left to send, both nodes exchange their whole views (as in Uber's ringpop).
 * From time to time a dead member is contacted, so that the two sides of a healed partition find each other (as
 * in foca, which announces itself to members that are down). Members that have been dead for long enough are
 * forgotten.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Prober } from './prober.ts';
import { INTRODUCTIONS_MAX } from './settings.ts';
import type { MessageComposer } from './message-composer.ts';
import type { MembershipContext } from './context.ts';

/** The timer of `sweep`. */
export const SWEEP_TIMER = 'sweep';

interface ViewSyncParts extends MembershipContext {
  readonly composer: MessageComposer;
  readonly prober: Prober;
}

export class ViewSync {
  readonly #parts: ViewSyncParts;
  /** When this node last began an exchange because of a checksum. */
  #syncedAt = -Infinity;
  /** How many exchanges this node has begun. */
  syncs = 0;

  constructor(parts: ViewSyncParts) {
    this.#parts = parts;
  }

  /**
   * Exchanges views with the connected members, and with a sample of the others. In this way, many members that
   * know only one node, for example the one that started them, learn of each other at once.
   */
  join(connected: readonly NodeId[], unconnected: readonly NodeId[]): void {
    const { settings, random } = this.#parts;
    const sample = random.shuffle(unconnected).slice(0, settings.joinSyncs);
    for (const id of [...connected.slice(0, INTRODUCTIONS_MAX), ...sample]) this.#sync(id);
  }

  /** Begins an exchange if the checksum in a ping differs from this node's for no known reason. */
  compareChecksum(from: NodeId, checksum: number): void {
    const { effects, settings, members, news, suspicions } = this.#parts;
    if (checksum === members.checksum) return;
    // News that explains the difference may still be in flight.
    if (news.size > 0 || suspicions.size > 0) return;
    if (effects.now - this.#syncedAt < settings.syncMs) return;
    this.#syncedAt = effects.now;
    this.#sync(from);
  }

  /** Starts the timer while there are dead members. */
  ensureTimer(): void {
    const { effects, settings, members } = this.#parts;
    if (members.gone.size > 0 && !effects.isSet(SWEEP_TIMER)) {
      effects.setTimer(SWEEP_TIMER, settings.announceMs);
    }
  }

  /** Forgets the members whose tombstones have expired, and pings one dead member. O(gone). */
  sweep(): void {
    const { effects, settings, members, news, prober, random } = this.#parts;
    const dead: NodeId[] = [];
    for (const id of members.gone) {
      const member = members.get(id);
      if (member === undefined) continue;
      if (effects.now - member.since >= settings.tombstoneMs) {
        members.delete(id);
        news.remove(id);
      } else if (member.state === 'dead') {
        dead.push(id);
      }
    }
    const target = dead[random.integer(Math.max(1, dead.length))];
    if (target !== undefined) prober.ping(target);
  }

  stop(): void {
    this.#parts.effects.clearTimer(SWEEP_TIMER);
  }

  #sync(to: NodeId): void {
    this.syncs += 1;
    this.#parts.composer.sendView(to, 'sync');
  }
}
