/**
 * Pushes payloads along the broadcast trees of all roots. For a direct rumor the root sends it to all nodes: a
 * tree of one hop, which does not have to be built.
 */
import type { NodeId } from '../../../core/ids.ts';
import { LruMap } from './lru.ts';
import type { IdSpan } from './id-spans.ts';
import type { ReliableMessage } from './message.ts';
import type { ReliableContext } from './context.ts';
import type { StoredRumor } from './store.ts';

export class TreeBroadcast {
  readonly #context: ReliableContext;
  readonly #trees: LruMap<BroadcastTree>;
  /** The number of `prune` messages sent. */
  prunes = 0;

  constructor(context: ReliableContext) {
    this.#context = context;
    this.#trees = new LruMap(context.settings.rootsMax);
  }

  /**
   * The peers to which this node pushes a rumor.
   * @param from The sender; absent at the origin.
   */
  childrenOf(rumor: StoredRumor, from?: NodeId): readonly NodeId[] {
    const { peers, routes } = this.#context;
    if (routes !== undefined) return routes(rumor, from);
    if (rumor.direct) return rumor.hops === 0 ? peers.others() : [];
    return this.#treeOf(rumor).children.filter((id) => id !== from && id !== rumor.root);
  }

  /**
   * Pushes a rumor to the peers that get it from this node. A large rumor is only offered.
   * @param has Other rumors that this node has, to be listed with the payload.
   */
  push(rumor: StoredRumor, from?: NodeId, has: readonly IdSpan[] = []): void {
    const { effects, settings } = this.#context;
    const { id, bytes } = rumor;
    const children = this.childrenOf(rumor, from);
    if (children.length === 0) return;
    const large = bytes > settings.eagerBytesMax;
    const message: ReliableMessage = large
      ? { kind: 'offer', id, bytes }
      : this.rumorMessage(rumor, true, has);
    for (const child of children) effects.send(child, message);
  }

  /** The message that carries a rumor. Frozen, so that it is encoded only once for several receivers. */
  rumorMessage(
    { id, root, direct, hops, payload, bornAt }: StoredRumor,
    pushed: boolean,
    has: readonly IdSpan[] = [],
  ): ReliableMessage {
    const ageMs = Math.max(0, Math.round(this.#context.effects.now - bornAt));
    return Object.freeze({ kind: 'rumor', id, root, hops, ageMs, pushed, direct, has, payload });
  }

  /** Makes the peer that pushed a new rumor this node's parent, unless that peer was already pruned. */
  onFreshPush(rumor: StoredRumor, from: NodeId): void {
    if (this.#context.routes !== undefined) return;
    if (this.#recordPush(this.#treeOf(rumor), from, true)) this.#prune(rumor.name.origin, from);
  }

  /** Counts a duplicate pushed by a peer, and prunes the peer after `pruneThreshold` of them. */
  onDuplicatePush(origin: string, from: NodeId): void {
    if (this.#context.routes !== undefined) return;
    // No peer needs to push this node's own rumors, or those of a root whose tree was forgotten.
    const tree = origin === this.#context.origin ? undefined : this.#trees.get(origin);
    if (tree === undefined || this.#recordPush(tree, from, false)) this.#prune(origin, from);
  }

  removeChild(origin: string, child: NodeId): void {
    this.#trees.get(origin)?.removeChild(child);
  }

  /** Handles a graft: from now on, this node pushes the rumors of this rumor's root to `child`. */
  addChild(rumor: StoredRumor, child: NodeId): void {
    const { peers, settings } = this.#context;
    if (!peers.has(child) || child === rumor.root) return;
    this.#treeOf(rumor).addChild(child, settings.childrenMax);
  }

  /** Called when this node asks a peer to be its parent in the tree of `origin`. */
  onGraftSent(origin: string, peer: NodeId): void {
    this.#trees.get(origin)?.resetPusher(peer);
  }

  /** Removes the peers that are no longer participants. */
  dropDepartedPeers(): void {
    for (const tree of this.#trees.values()) tree.retainPeers((id) => this.#context.peers.has(id));
  }

  #recordPush(tree: BroadcastTree, from: NodeId, fresh: boolean): boolean {
    const { effects, settings } = this.#context;
    return tree.recordPush(from, { fresh, now: effects.now }, settings.pruneThreshold);
  }

  #prune(origin: string, from: NodeId): void {
    this.prunes += 1;
    this.#context.effects.send(from, { kind: 'prune', origin });
  }

  #treeOf({ name: { origin }, root }: StoredRumor): BroadcastTree {
    const { peers } = this.#context;
    let tree = this.#trees.get(origin);
    // A root without children, because all have left, starts with new ones: no other node would push its rumors.
    if (tree === undefined || (root === peers.self && tree.children.length === 0)) {
      tree = new BroadcastTree(peers.draw(peers.fanOut, [root]));
      this.#trees.add(origin, tree);
    }
    return tree;
  }
}

/** What is known about a peer that pushes rumors. */
interface Pusher {
  /** How many already known payloads the peer has pushed. */
  duplicates: number;
  /** When the peer was last sent `prune`; -Infinity for never. */
  prunedAt: number;
}

/** The number of peers that are tracked. Beyond that tracking starts over. */
const PUSHERS_MAX = 64;

/** A peer that still pushes this many ms after a `prune` is assumed not to have received it. */
const PRUNE_RETRY_MS = 250;

/**
 * This node's place in the broadcast tree of one root: the parent, from which it gets the rumors of that root,
 * and the children, to which it pushes them.
 *
 * Source: J. Leitao, J. Pereira, L. Rodrigues 2007, "Epidemic Broadcast Trees" (Plumtree), section 3.
 * Differences: there is one tree per root over the full membership, links have one direction, and a peer is
 * pruned only after it has pushed `pruneThreshold` duplicates (superfly/corrosion, pull request 492). The parent
 * is never pruned, so no node loses its last link.
 */
export class BroadcastTree {
  #children: readonly NodeId[];
  #parent: NodeId | undefined;
  #pushers: Map<NodeId, Pusher> | undefined;

  /** @param children The initial children. */
  constructor(children: readonly NodeId[]) {
    this.#children = children;
  }

  get children(): readonly NodeId[] {
    return this.#children;
  }

  /** Accepts a child, if there is room. */
  addChild(child: NodeId, childrenMax: number): void {
    if (this.#children.length >= childrenMax || this.#children.includes(child)) return;
    this.#children = [...this.#children, child];
  }

  /** Handles a child's `prune`. */
  removeChild(child: NodeId): void {
    if (this.#children.includes(child)) {
      this.#children = this.#children.filter((id) => id !== child);
    }
  }

  /**
   * Records that a peer has pushed a fresh rumor or a duplicate. The sender of a fresh rumor becomes the parent,
   * unless a `prune` to it is still in flight: this node could then end up without a parent.
   * @returns whether to prune the peer. The caller must then send the `prune`.
   */
  recordPush(
    from: NodeId,
    { fresh, now }: { readonly fresh: boolean; readonly now: number },
    pruneThreshold: number,
  ): boolean {
    const pusher = this.#pushers?.get(from);
    const isPruned = pusher !== undefined && pusher.prunedAt > -Infinity;
    if (fresh && !isPruned) this.#parent = from;
    if (from === this.#parent) return false;
    const record = pusher ?? this.#trackPusher(from);
    record.duplicates += 1;
    const shouldPrune = isPruned
      ? now - record.prunedAt > PRUNE_RETRY_MS
      : record.duplicates >= pruneThreshold;
    if (shouldPrune) record.prunedAt = now;
    return shouldPrune;
  }

  /** Forgets a peer's duplicates and prunes, because this node asks that peer to be its parent. */
  resetPusher(peer: NodeId): void {
    this.#pushers?.delete(peer);
  }

  /** Removes the peers that are no longer participants. */
  retainPeers(isMember: (id: NodeId) => boolean): void {
    if (!this.#children.every(isMember)) this.#children = this.#children.filter(isMember);
    if (this.#parent !== undefined && !isMember(this.#parent)) this.#parent = undefined;
  }

  #trackPusher(peer: NodeId): Pusher {
    const pushers = (this.#pushers ??= new Map<NodeId, Pusher>());
    if (pushers.size >= PUSHERS_MAX) pushers.clear();
    const pusher = { duplicates: 0, prunedAt: -Infinity };
    pushers.set(peer, pusher);
    return pusher;
  }
}
