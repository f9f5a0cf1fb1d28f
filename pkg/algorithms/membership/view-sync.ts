/**
 * Anti-entropy for membership, which repairs views that missed a piggybacked update. Every ping carries a checksum of
 * the sender's view. If the checksums differ and there are no pending updates, the two nodes exchange full views (as in
 * Uber's ringpop). Nodes also periodically ping a dead member, so that the two sides of a healed partition reconnect
 * (as in foca, which announces itself to members that are down). Members that have been dead long enough are forgotten.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Prober } from './prober.ts';
import { INTRODUCTIONS_MAX } from './settings.ts';
import type { MessageComposer } from './message-composer.ts';
import type { MembershipContext } from './context.ts';

/** The timer that triggers `sweep`. */
export const SWEEP_TIMER = 'sweep';

interface ViewSyncParts extends MembershipContext {
  readonly composer: MessageComposer;
  readonly prober: Prober;
}

export class ViewSync {
  readonly #parts: ViewSyncParts;
  /** When this node last started an exchange because of a checksum mismatch. */
  #syncedAt = -Infinity;
  /** The number of exchanges that this node has started. */
  syncs = 0;

  constructor(parts: ViewSyncParts) {
    this.#parts = parts;
  }

  /**
   * Exchanges views with the connected members and a sample of the unconnected members. This speeds up discovery when
   * many members initially know about only one node, such as the node that launched them.
   */
  join(connected: readonly NodeId[], unconnected: readonly NodeId[]): void {
    const { settings, random } = this.#parts;
    const sample = random.shuffle(unconnected).slice(0, settings.joinSyncs);
    for (const id of [...connected.slice(0, INTRODUCTIONS_MAX), ...sample]) this.#sync(id);
  }

  /** Starts a view exchange if a ping's checksum differs from this node's and no updates or suspicions are pending. */
  compareChecksum(from: NodeId, checksum: number): void {
    const { effects, settings, members, news, suspicions } = this.#parts;
    if (checksum === members.checksum) return;
    // Skip the exchange if updates or suspicions are still spreading, because they might explain the difference.
    if (news.size > 0 || suspicions.size > 0) return;
    if (effects.now - this.#syncedAt < settings.syncMs) return;
    this.#syncedAt = effects.now;
    this.#sync(from);
  }

  /** Keeps the sweep timer running while there are tombstones. */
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
