/**
 * Anti-entropy: each node periodically compares its stored rumors with a random peer's. This recovers rumors that the
 * trees and announcements missed, for example because the origin crashed mid-broadcast or the network was partitioned.
 *
 * The node starts by sending a checksum. If the checksums match, the peer doesn't respond. Otherwise, the peer responds
 * with a digest of its store. The node uses the digest to learn what it's missing, and announces what the peer is
 * missing. Payloads are then requested in the same way as after any other announcement. This avoids sending a payload
 * for a rumor that is still in flight, or that expired slightly earlier on one side than on the other.
 *
 * Source: A. Demers et al. 1987, "Epidemic algorithms for replicated database maintenance", section 1.3
 * (checksums, then exchange).
 */
import type { NodeId } from '../../../core/ids.ts';
import type { IdSpan } from './id-spans.ts';
import type { Repair } from './repair.ts';
import type { ReliableContext } from './context.ts';
import type { Checksum } from './store.ts';

/** The random variation in the interval between comparisons, as a fraction of the interval. */
const JITTER = 0.25;

export class AntiEntropy {
  readonly #context: ReliableContext;
  readonly #repair: Repair;
  /** When this node's digest was last piggybacked on other messages. */
  #digestSentAt = -Infinity;

  constructor(context: ReliableContext, repair: Repair) {
    this.#context = context;
    this.#repair = repair;
  }

  /** Starts the `sync` timer if it isn't already running. Called when there are rumors to compare. */
  schedule(): void {
    const { effects, random, settings } = this.#context;
    if (effects.isSet('sync') || settings.syncMs === Infinity) return;
    effects.wakeAfter('sync', settings.syncMs * random.uniform(1 - JITTER, 1 + JITTER));
  }

  /** Postpones the next comparison, because this node's digest was just piggybacked on other messages. */
  postpone(now: number): void {
    this.#digestSentAt = now;
  }

  /** Starts a comparison with a random peer. Called when the `sync` timer fires. */
  sendChecksum(): void {
    const { effects, peers, settings, store } = this.#context;
    store.expire(effects.now);
    if (store.size === 0) return;
    if (effects.now - this.#digestSentAt > settings.syncMs) {
      for (const peer of peers.draw(1)) effects.send(peer, { kind: 'sync', ...store.checksum });
    }
    this.schedule();
  }

  /** Replies with this node's digest if the peer's checksum differs. */
  receiveChecksum(from: NodeId, theirs: Checksum): void {
    const { effects, store } = this.#context;
    store.expire(effects.now);
    const mine = store.checksum;
    if (mine.count === theirs.count && mine.sum === theirs.sum) return;
    effects.send(from, { kind: 'digest', ids: store.ids.spans });
  }

  /**
   * Compares a peer's digest with the store. Records the rumors this node lacks, and announces those the peer lacks.
   */
  receiveDigest(from: NodeId, theirs: readonly IdSpan[]): void {
    const { effects, store } = this.#context;
    this.#repair.receiveAnnouncement(from, store.ids.missingFrom(theirs));
    const lacking = store.ids.minus(theirs);
    if (lacking.length > 0) effects.send(from, { kind: 'ihave', ids: lacking });
  }
}
