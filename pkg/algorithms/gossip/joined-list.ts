/** The nodes that one node knows to have joined. All nodes share the list of founders, so it's never copied. */
import { idSetOf, type NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { asNodeId, asRecord } from '../../wire/schema.ts';
import type { PeerList } from './fan-out.ts';
import type { GossipOptions } from './gossip.ts';

export class JoinedList implements PeerList {
  readonly #founders: readonly NodeId[];
  readonly #latecomers: NodeId[] = [];

  constructor(founders: readonly NodeId[], self: NodeId) {
    this.#founders = founders;
    this.add(self);
  }

  get length(): number {
    return this.#founders.length + this.#latecomers.length;
  }

  at(index: number): NodeId | undefined {
    return this.#founders[index] ?? this.#latecomers[index - this.#founders.length];
  }

  has(id: NodeId): boolean {
    return idSetOf(this.#founders).has(id) || this.#latecomers.includes(id);
  }

  /** @returns whether the node is new. */
  add(id: NodeId): boolean {
    if (this.has(id)) return false;
    this.#latecomers.push(id);
    return true;
  }
}

/** Returns the participants that a process starts with. */
export function firstPeers({
  self,
  peers,
  founders,
}: Pick<GossipOptions, 'self' | 'peers' | 'founders'>): PeerList {
  return founders === undefined ? peers : new JoinedList(founders, self);
}

/** Applies a `back` command to a list from `firstPeers`. Returns the node if it's new. */
export function addJoined(peers: PeerList | undefined, args: Json): NodeId | undefined {
  const id = asNodeId(asRecord(args, 'back')['id'], 'id');
  return peers instanceof JoinedList && peers.add(id) ? id : undefined;
}
