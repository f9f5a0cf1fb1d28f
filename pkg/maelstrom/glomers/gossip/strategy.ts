/** The gossip strategy interface. A strategy decides where and when to push rumors, and how to recover from loss. */
import type { NodeId } from '../../../core/ids.ts';
import type { IdSpan } from '../../../algorithms/gossip/reliable/id-spans.ts';
import type { RumorRoutes } from '../../../algorithms/gossip/reliable/context.ts';
import type { ReliableSettings } from '../../../algorithms/gossip/reliable/settings.ts';
import type { Node } from '../../node/node.ts';
import type { GossipBatch, RoundRole } from './batch.ts';

/** A node's outgoing message queues, one per peer. The strategy decides when to flush them. */
export interface GossipOutbox {
  /** The IDs of all rumors that this node has. */
  readonly digest: readonly IdSpan[];
  /**
   * Sends each of these peers its queued messages as one batch.
   * @param options Set `always` to send a batch even if the queue is empty. For `round`, see `GossipBatch`.
   */
  send(
    to: readonly NodeId[],
    options?: { readonly always: boolean; readonly round?: RoundRole },
  ): void;
  /** Drops the queued messages for a peer. */
  discard(to: NodeId): void;
}

/** The stateful part of a strategy. Each node has its own instance. */
export interface RumorForwarder {
  readonly routes: RumorRoutes;
  /** Called after rumors are queued for pushing, whether they were published locally or arrived in a batch. */
  onRumorsQueued(): void;
  /** Called when a batch arrives, before its messages are processed. */
  beforeBatch(from: NodeId, letter: GossipBatch): void;
  /** Called after a batch's messages have been processed. */
  afterBatch(): void;
}

export interface GossipStrategy {
  /** Overrides for `RUMOR_SETTINGS`. */
  readonly settings: Partial<ReliableSettings>;
  /** Whether batches of pushed rumors include the sender's digest, so the receiver can request what it's missing. */
  readonly sendsDigests: boolean;
  start(node: Node, outbox: GossipOutbox, neighbours: () => readonly NodeId[]): RumorForwarder;
}
