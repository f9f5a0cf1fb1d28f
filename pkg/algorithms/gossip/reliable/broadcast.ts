/**
 * Pushes payloads along broadcast trees. There is one tree for each root (a node that publishes rumors). A direct rumor
 * needs no tree, because the root sends it straight to every node.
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
   * Returns the peers that this node should push a rumor to.
   * @param from The sender. Omitted at the origin.
   */
  childrenOf(rumor: StoredRumor, from?: NodeId): readonly NodeId[] {
    const { peers, routes } = this.#context;
    if (routes !== undefined) return routes(rumor, from);
    if (rumor.direct) return rumor.hops === 0 ? peers.others() : [];
    return this.#treeOf(rumor).children.filter((id) => id !== from && id !== rumor.root);
  }

  /**
   * Pushes a rumor to this node's children. For a large payload, sends only an `offer`, and the children request it.
   * @param has The IDs of other rumors that this node has, to piggyback on the payload.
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

  /** Builds the message for a rumor. It's frozen so that it only has to be encoded once for multiple receivers. */
  rumorMessage(
    { id, root, direct, hops, payload, bornAt }: StoredRumor,
    pushed: boolean,
    has: readonly IdSpan[] = [],
  ): ReliableMessage {
    const ageMs = Math.max(0, Math.round(this.#context.effects.now - bornAt));
    return Object.freeze({ kind: 'rumor', id, root, hops, ageMs, pushed, direct, has, payload });
  }

  /** Called when a peer pushes a new rumor. That peer becomes this node's parent, unless it's already been pruned. */
  onFreshPush(rumor: StoredRumor, from: NodeId): void {
    if (this.#context.routes !== undefined) return;
    if (this.#recordPush(this.#treeOf(rumor), from, true)) this.#prune(rumor.name.origin, from);
  }

  /** Counts a duplicate pushed by a peer, and prunes the peer after `pruneThreshold` duplicates. */
  onDuplicatePush(origin: string, from: NodeId): void {
    if (this.#context.routes !== undefined) return;
    // There's no parent to keep if this node published the rumor or the tree has been evicted, so prune right away.
    const tree = origin === this.#context.origin ? undefined : this.#trees.get(origin);
    if (tree === undefined || this.#recordPush(tree, from, false)) this.#prune(origin, from);
  }

  removeChild(origin: string, child: NodeId): void {
    this.#trees.get(origin)?.removeChild(child);
  }

  /** Handles a `graft` request by adding `child` to the tree, so that it gets all future rumors from the same root. */
  addChild(rumor: StoredRumor, child: NodeId): void {
    const { peers, settings } = this.#context;
    if (!peers.has(child) || child === rumor.root) return;
    this.#treeOf(rumor).addChild(child, settings.childrenMax);
  }

  /** Called when this node asks a peer to be its parent in the tree rooted at `origin`. */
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
    // If all of a root's children have left, pick new children. Otherwise, no node would push the root's rumors.
    if (tree === undefined || (root === peers.self && tree.children.length === 0)) {
      tree = new BroadcastTree(peers.draw(peers.fanOut, [root]));
      this.#trees.add(origin, tree);
    }
    return tree;
  }
}

/** Per-peer state for deciding when to prune. */
interface Pusher {
  /** The number of duplicate payloads that the peer has pushed. */
  duplicates: number;
  /** When the peer was last sent a `prune`, or -Infinity if it never was. */
  prunedAt: number;
}

/** The maximum number of peers whose duplicate pushes are tracked. At this limit, all records are cleared. */
const PUSHERS_MAX = 64;

/** If a peer is still pushing this many ms after a `prune`, assume that the `prune` was lost. */
const PRUNE_RETRY_MS = 250;

/**
 * This node's position in one root's broadcast tree: the parent that it receives the root's rumors from, and the
 * children that it pushes them to.
 *
 * Source: J. Leitao, J. Pereira, L. Rodrigues 2007, "Epidemic Broadcast Trees" (Plumtree), section 3.
 * Unlike in the paper, there is one tree per root over the full membership, links are unidirectional, and a peer is
 * only pruned after it has pushed `pruneThreshold` duplicates (superfly/corrosion, pull request 492). The parent is
 * never pruned, so a node can't lose its last link.
 */
export class BroadcastTree {
  #children: readonly NodeId[];
  #parent: NodeId | undefined;
  #pushers: Map<NodeId, Pusher> | undefined;

  constructor(children: readonly NodeId[]) {
    this.#children = children;
  }

  get children(): readonly NodeId[] {
    return this.#children;
  }

  /** Adds a child, unless it's already present or the node has `childrenMax` children. */
  addChild(child: NodeId, childrenMax: number): void {
    if (this.#children.length >= childrenMax || this.#children.includes(child)) return;
    this.#children = [...this.#children, child];
  }

  removeChild(child: NodeId): void {
    if (this.#children.includes(child)) {
      this.#children = this.#children.filter((id) => id !== child);
    }
  }

  /**
   * Records that a peer has pushed a fresh rumor or a duplicate. The sender of a fresh rumor becomes the parent, unless
   * a `prune` is still in flight to that sender. Adopting such a sender could leave this node without a parent.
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

  /** Clears a peer's duplicate count and prune status. Called when this node asks the peer to become the parent. */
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
