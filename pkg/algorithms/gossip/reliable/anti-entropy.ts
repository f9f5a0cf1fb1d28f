/**
 * Anti-entropy: now and then a node compares its stored rumors with those of a random peer. This repairs what
 * trees and announcements have missed, for example when an origin died during a broadcast or the network was
 * partitioned.
 *
 * First the node sends a checksum. A peer with the same checksum does not reply. Otherwise the peer lists what
 * it stores; then this node knows what it lacks, and announces what the other lacks. Payloads are requested as
 * after any announcement. So a rumor that is still in flight, or was forgotten slightly earlier, does not cost a
 * payload.
 *
 * Source: A. Demers et al. 1987, "Epidemic algorithms for replicated database maintenance", section 1.3
 * (checksums, then exchange).
 */
import type { NodeId } from '../../../core/ids.ts';
import type { IdSpan } from './id-spans.ts';
import type { Repair } from './repair.ts';
import type { ReliableContext } from './context.ts';
import type { Checksum } from './store.ts';

/** The random share of the time between two comparisons. */
const JITTER = 0.25;

export class AntiEntropy {
  readonly #context: ReliableContext;
  readonly #repair: Repair;
  /** When this node's digest last reached peers on other messages. */
  #digestSentAt = -Infinity;

  constructor(context: ReliableContext, repair: Repair) {
    this.#context = context;
    this.#repair = repair;
  }

  /** Starts the timer `sync`, unless it is already set. Called when there are rumors to compare. */
  schedule(): void {
    const { effects, random, settings } = this.#context;
    if (effects.isSet('sync') || settings.syncMs === Infinity) return;
    effects.wakeAfter('sync', settings.syncMs * random.uniform(1 - JITTER, 1 + JITTER));
  }

  /** Postpones the next comparison, because peers have just learned by other means what this node has. */
  postpone(now: number): void {
    this.#digestSentAt = now;
  }

  /** Begins a comparison with a random peer. Called for the timer `sync`. */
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

  /** Notes the rumors of a peer's digest that this node lacks, and announces those that the peer lacks. */
  receiveDigest(from: NodeId, theirs: readonly IdSpan[]): void {
    const { effects, store } = this.#context;
    this.#repair.receiveAnnouncement(from, store.ids.missingFrom(theirs));
    const lacking = store.ids.minus(theirs);
    if (lacking.length > 0) effects.send(from, { kind: 'ihave', ids: lacking });
  }
}
