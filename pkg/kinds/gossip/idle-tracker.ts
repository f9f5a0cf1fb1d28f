/** Detects when a node that runs a custom gossip mode has no timers left, and so has stopped spreading its rumors. */
import { column, type NodeCursor } from '../../core/node-cursor.ts';
import type { RumorId } from '../../algorithms/gossip/rumor.ts';

export class IdleTracker {
  readonly timers: NodeSets<string>;
  /** The rumors that a node has learned since it was last idle. */
  readonly rumors: NodeSets<RumorId>;

  constructor(cursor: NodeCursor) {
    this.timers = new NodeSets(cursor);
    this.rumors = new NodeSets(cursor);
  }

  /** If the current node is idle, returns the rumors that it was spreading until now. */
  takeStopped(): readonly RumorId[] {
    return this.timers.isEmpty ? this.rumors.takeAll() : [];
  }
}

/** A set of names for each node. It stores a lone name directly, because a simulation can have a million nodes. */
class NodeSets<Name extends string> {
  readonly #cursor: NodeCursor;
  readonly #sets: (Name | Set<Name> | undefined)[];

  constructor(cursor: NodeCursor) {
    this.#cursor = cursor;
    this.#sets = column<Name | Set<Name> | undefined>(cursor.count, undefined);
  }

  get isEmpty(): boolean {
    return this.#sets[this.#cursor.number] === undefined;
  }

  add(name: Name): void {
    const own = this.#sets[this.#cursor.number] ?? name;
    if (own instanceof Set) own.add(name);
    else this.#sets[this.#cursor.number] = own === name ? name : new Set([own, name]);
  }

  delete(name: Name): void {
    const own = this.#sets[this.#cursor.number];
    const isLast = own instanceof Set ? own.delete(name) && own.size === 0 : own === name;
    if (isLast) this.#sets[this.#cursor.number] = undefined;
  }

  takeAll(): readonly Name[] {
    const own = this.#sets[this.#cursor.number];
    this.#sets[this.#cursor.number] = undefined;
    return own instanceof Set ? [...own] : own === undefined ? [] : [own];
  }
}
