/**
 * Detects laggards, which are peers that missed old rumors because of a partition. Anti-entropy would find laggards
 * eventually, but it checks only one peer at a time. Instead, we check the digest in each incoming batch. If old rumors
 * are missing from it, we send our own digest so that the laggard can request them.
 */
import type { NodeId } from '../../../core/ids.ts';
import { spansCover, type IdSpan } from '../../../algorithms/gossip/reliable/id-spans.ts';
import type { Node } from '../../node/node.ts';
import type { GossipBatch } from './batch.ts';
import type { GossipOutbox } from './strategy.ts';

/** We assume that a rumor has reached every reachable node after this long. */
const PROPAGATION_MS = 1000;

/** This node's digest at a point in time. */
interface DigestSnapshot {
  readonly at: number;
  readonly digest: readonly IdSpan[];
}

/** Tracks when we last sent our digest to a laggard. */
interface Backoff {
  readonly sentAt: number;
  /** The minimum wait before resending. It doubles after each resend, in case the laggard never catches up. */
  readonly delayMs: number;
}

export class LaggardDetector {
  readonly #node: Pick<Node, 'now'>;
  readonly #outbox: Pick<GossipOutbox, 'digest'>;
  /** The older of our digest's last two snapshots. They're taken at least `PROPAGATION_MS` apart. */
  #earlier: DigestSnapshot = { at: -Infinity, digest: [] };
  #later: DigestSnapshot = this.#earlier;
  readonly #backoffs = new Map<NodeId, Backoff>();

  constructor(node: Pick<Node, 'now'>, outbox: Pick<GossipOutbox, 'digest'>) {
    this.#node = node;
    this.#outbox = outbox;
  }

  /** Whether to send our digest to the batch's sender now. Call this before processing the batch. */
  shouldSendDigest(from: NodeId, { has }: GossipBatch): boolean {
    if (has.length === 0) return false;
    const { now } = this.#node;
    if (now - this.#later.at >= PROPAGATION_MS) {
      this.#earlier = this.#later;
      this.#later = { at: now, digest: this.#outbox.digest };
    }
    if (spansCover(has, this.#earlier.digest)) {
      this.#backoffs.delete(from);
      return false;
    }
    const last = this.#backoffs.get(from);
    if (last !== undefined && now - last.sentAt < last.delayMs) return false;
    this.#backoffs.set(from, {
      sentAt: now,
      delayMs: last === undefined ? PROPAGATION_MS : 2 * last.delayMs,
    });
    return true;
  }
}
