/**
 * Detects peers that lack what this node has had for a long time, because one of the two was cut off.
 * Anti-entropy would find them too, but only one peer after the other. A letter from such a peer reveals it
 * at once, as it lists what the peer has. The node then sends its own list, and the peer requests what it
 * lacks.
 */
import type { NodeId } from '../../../core/ids.ts';
import { spansCover, type IdSpan } from '../../../gossip/reliable/id-spans.ts';
import type { Node } from '../../node/node.ts';
import type { GossipBatch } from './letter.ts';
import type { GossipOutbox } from './way.ts';

/** What a node has had for this long has reached all other reachable nodes. */
const PROPAGATION_MS = 1000;

/** What a node had at some time. */
interface DigestSnapshot {
  readonly at: number;
  readonly digest: readonly IdSpan[];
}

/** A peer that lacked something, and got this node's list. */
interface Backoff {
  readonly sentAt: number;
  /**
   * How long the peer does not get the list again. It is doubled each time, as the peer may lack something
   * that no node can send any more.
   */
  readonly delayMs: number;
}

export class LaggardDetector {
  readonly #node: Pick<Node, 'now'>;
  readonly #outbox: Pick<GossipOutbox, 'digest'>;
  /** The latest two snapshots, at least `SETTLED_MS` apart. */
  #earlier: DigestSnapshot = { at: -Infinity, digest: [] };
  #later: DigestSnapshot = this.#earlier;
  readonly #backoffs = new Map<NodeId, Backoff>();

  constructor(node: Pick<Node, 'now'>, outbox: Pick<GossipOutbox, 'digest'>) {
    this.#node = node;
    this.#outbox = outbox;
  }

  /**
   * A letter has arrived, and was not processed yet.
   * @returns whether its sender should get this node's list.
   */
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
