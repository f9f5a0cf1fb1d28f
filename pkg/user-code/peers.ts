/** A node's lists of IDs. In a large group, a node gets a copy of a list only when it needs one. */
import { listOf, type PeerList } from '../algorithms/gossip/fan-out.ts';
import { idSetOf, type NodeId } from '../core/ids.ts';
import { memoizeWeakly } from '../core/memoize.ts';
import type { ProtocolPlan } from './plan.ts';
import type { Realm } from './sandbox/realm.ts';

/** Up to this length, it's cheaper to copy a list than to avoid that. */
const SHORT_MAX = 200;

/** A node's peers, and which of them it believes to be up. */
export class PeerView {
  readonly #self: NodeId;
  /** The peers, and maybe the node itself. */
  #group: PeerList;
  /** The nodes that are up unless a notice says otherwise. Undefined means all of them. */
  #founders: ReadonlySet<NodeId> | undefined;
  #notices: Map<NodeId, boolean> | undefined;
  /** The two lists are kept only if they're short. */
  #all: readonly NodeId[] | undefined;
  #up: readonly NodeId[] | undefined;

  constructor(
    self: NodeId,
    { ids, speaksTo, founders }: Pick<ProtocolPlan, 'ids' | 'speaksTo' | 'founders'>,
  ) {
    this.#self = self;
    this.#group = speaksTo?.[self] ?? ids;
    this.#founders = founders && idSetOf(founders);
  }

  get all(): readonly NodeId[] {
    if (this.#all !== undefined) return this.#all;
    const group = listOf(this.#group);
    const place = group.indexOf(this.#self);
    const all = place < 0 ? group : group.toSpliced(place, 1);
    if (all.length <= SHORT_MAX) this.#all = all;
    return all;
  }

  get up(): readonly NodeId[] {
    if (this.#up !== undefined) return this.#up;
    const isAll = this.#founders === undefined && !this.#notices?.size;
    const up = isAll ? this.all : this.all.filter((id) => this.#isUp(id));
    if (this.#group.length <= SHORT_MAX) this.#up = up;
    return up;
  }

  /** Replaces the peers and marks all of them as up. Call it again if `group` changes. */
  replace(group: PeerList): void {
    this.#group = group;
    this.#founders = this.#notices = this.#all = this.#up = undefined;
  }

  /** Applies a crash or restart notice. Returns false if it isn't about a peer. */
  notice(id: NodeId, isUp: boolean): boolean {
    if (id === this.#self || !idSetOf(listOf(this.#group)).has(id)) return false;
    this.#notices?.delete(id);
    if (isUp !== this.#isUp(id)) (this.#notices ??= new Map()).set(id, isUp);
    this.#up = undefined;
    return true;
  }

  /** Sets `node.peers` to an array that the user's code may change. */
  giveTo(node: Record<string, unknown>, realm: Realm): void {
    if (this.#group.length <= SHORT_MAX) {
      node['peers'] = realm.adopt(this.all);
      return;
    }
    let own: { readonly value: unknown } | undefined;
    Object.defineProperty(node, 'peers', {
      configurable: true,
      enumerable: true,
      get: () => (own ??= { value: sliceIn(realm, this.all) }).value,
      set(value: unknown) {
        own = { value };
      },
    });
  }

  #isUp(id: NodeId): boolean {
    return this.#notices?.get(id) ?? this.#founders?.has(id) ?? true;
  }
}

/** Copies a list that all nodes share into an array that the user's code may change. */
export function ownCopy(ids: readonly NodeId[], realm: Realm): unknown {
  return ids.length <= SHORT_MAX ? realm.adopt(ids) : sliceIn(realm, literalOf(ids));
}

/** Like `realm.adopt`, but the copy has no spare capacity, and shares a literal's elements. */
function sliceIn(realm: Realm, ids: readonly NodeId[]): unknown {
  return Object.setPrototypeOf(ids.slice(), Object.getPrototypeOf(realm.newArray()));
}

/** V8 shares the elements of an array literal among all of its copies, until one of them is changed. */
const literalOf = memoizeWeakly((ids: readonly NodeId[]): readonly NodeId[] =>
  // oxlint-disable-next-line no-new-func, typescript/no-implied-eval -- The source is JSON.
  new Function(`return ${JSON.stringify(ids)}`)(),
);
