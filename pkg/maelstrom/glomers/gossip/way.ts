/**
 * A way in which rumors travel: the nodes to which they are pushed, when they are sent, and how losses are
 * repaired.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { IdSpan } from '../../../gossip/reliable/id-spans.ts';
import type { RumorRoutes } from '../../../gossip/reliable/shared.ts';
import type { ReliableSettings } from '../../../gossip/reliable/settings.ts';
import type { Node } from '../../node/node.ts';
import type { GossipBatch, RoundRole } from './letter.ts';

/** The functions that a way can use to send waiting messages, to some nodes or to all. */
export interface GossipOutbox {
  /** What this node has. */
  readonly digest: readonly IdSpan[];
  /**
   * Sends everything that waits for these nodes, in one letter each.
   * @param options `always`: also to nodes for which nothing waits. `round`: see `Letter`.
   */
  send(
    to: readonly NodeId[],
    options?: { readonly always: boolean; readonly round?: RoundRole },
  ): void;
  /** Drops everything that waits for a node. */
  discard(to: NodeId): void;
}

/** The stateful part of a way: one instance per node. */
export interface RumorForwarder {
  readonly routes: RumorRoutes;
  /** Rumors wait that nobody has requested: they were published here, or were in a letter. */
  onRumorsQueued(): void;
  /** A letter has arrived, and was not processed yet. */
  beforeBatch(from: NodeId, letter: GossipBatch): void;
  /** The letter was processed. */
  afterBatch(): void;
}

export interface GossipStrategy {
  /** The gossip settings that differ from `RUMOR_SETTINGS`. */
  readonly settings: Partial<ReliableSettings>;
  /**
   * Whether letters with rumors list what their sender has, so that the receiver can request what it lacks.
   */
  readonly sendsDigests: boolean;
  start(node: Node, outbox: GossipOutbox, neighbours: () => readonly NodeId[]): RumorForwarder;
}
