/**
 * The interface of gossip strategies. A strategy decides to which peers rumors are pushed, when they are sent, and how
 * losses are repaired.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { IdSpan } from '../../../algorithms/gossip/reliable/id-spans.ts';
import type { RumorRoutes } from '../../../algorithms/gossip/reliable/context.ts';
import type { ReliableSettings } from '../../../algorithms/gossip/reliable/settings.ts';
import type { Node } from '../../node/node.ts';
import type { GossipBatch, RoundRole } from './batch.ts';

/** The queued messages of a node, by peer. The strategy decides when they are sent. */
export interface GossipOutbox {
  /** The ids of all rumors that this node has. */
  readonly digest: readonly IdSpan[];
  /**
   * Sends the queued messages for these peers, in one batch each.
   * @param options `always`: also to peers with an empty queue. `round`: see `GossipBatch`.
   */
  send(
    to: readonly NodeId[],
    options?: { readonly always: boolean; readonly round?: RoundRole },
  ): void;
  /** Drops the queued messages for a peer. */
  discard(to: NodeId): void;
}

/** The stateful part of a strategy: one instance per node. */
export interface RumorForwarder {
  readonly routes: RumorRoutes;
  /** Called when rumors were queued for pushing: they were published here, or arrived in a batch. */
  onRumorsQueued(): void;
  /** Called when a batch has arrived, before its messages are processed. */
  beforeBatch(from: NodeId, letter: GossipBatch): void;
  /** Called after the messages of the batch were processed. */
  afterBatch(): void;
}

export interface GossipStrategy {
  /** The gossip settings that differ from `RUMOR_SETTINGS`. */
  readonly settings: Partial<ReliableSettings>;
  /** Whether batches of pushed rumors carry their sender's digest, so that the receiver can request what it lacks. */
  readonly sendsDigests: boolean;
  start(node: Node, outbox: GossipOutbox, neighbours: () => readonly NodeId[]): RumorForwarder;
}
