/**
 * The `node` object in a large-scale simulation. All nodes share one set of methods, which act on the current node.
 * Each node gets its own object that inherits those methods, so other nodes can't see what a handler stores on it.
 */
import type { NodeId } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import type { NodeCursor } from '../core/node-cursor.ts';
import { toPlainData } from './plain-data.ts';

/** Tracks which node is currently taking a step. The nodes are named n1, n2, and so on. */
export interface LargeScaleCursor extends NodeCursor {
  /** Returns a node's index, or undefined if there's no such node. */
  numberOf(id: unknown): number | undefined;
  isPeer(id: unknown): id is NodeId;
  /** Returns a new array of neighbors, or undefined if every other node is a peer. */
  neighbours(): NodeId[] | undefined;
}

/** Rate limits for reading items of `node.ids` and `node.peers`: the largest burst, and the average per step. */
const READS_AT_ONCE = 5_000_000;
const READS_PER_STEP = 5000;

export class LargeScaleNodes {
  readonly cursor: LargeScaleCursor;
  readonly #others: readonly NodeId[];
  #shared: object | undefined;
  #readsLeft = READS_AT_ONCE;

  constructor(cursor: LargeScaleCursor) {
    this.cursor = cursor;
    this.#others = this.#view('peers');
  }

  get peers(): readonly NodeId[] {
    return this.cursor.neighbours() ?? this.#others;
  }

  beginStep(): void {
    this.#readsLeft = Math.min(READS_AT_ONCE, this.#readsLeft + READS_PER_STEP);
  }

  /** @param createApi Creates the methods that all nodes share. Called only once. */
  createNode(createApi: () => object, settings: Json): Record<string, unknown> {
    const { cursor } = this;
    this.#shared ??= Object.defineProperties(createApi(), {
      id: { get: () => cursor.self },
      self: { get: () => cursor.self },
      ids: { value: this.#view('ids') },
      founders: { value: this.#view('ids') },
      up: { get: () => this.peers },
      peers: onFirstUse('peers', () => this.peers, this.#others),
      settings: onFirstUse('settings', () => toPlainData(settings, 'settings')),
    });
    return Object.create(this.#shared);
  }

  /** Returns a virtual array of all nodes or all peers. A million nodes can't each keep a real array in memory. */
  #view(name: 'ids' | 'peers'): readonly NodeId[] {
    const { cursor } = this;
    const length = name === 'ids' ? cursor.count : cursor.count - 1;
    const skipped = (): number => (name === 'ids' ? Infinity : cursor.number);
    const refuse = (what: string): never => {
      throw new RangeError(
        `node.${name} ${what} in a large-scale simulation. Use node.sample(count, except), node.pick(node.peers), or a topology instead.`,
      );
    };
    const indexOf = (id: unknown, first = 0): number => {
      const number = cursor.numberOf(id) ?? -1;
      const index = number === skipped() ? -1 : number > skipped() ? number - 1 : number;
      return index >= (first < 0 ? length + first : first) ? index : -1;
    };
    const isIndex = (key: string | symbol): boolean =>
      typeof key === 'string' && Number(key) >>> 0 === Number(key) && Number(key) < length;
    return new Proxy<NodeId[]>([], {
      get: (list, key) => {
        if (key === 'length') return length;
        if (key === 'indexOf') return indexOf;
        if (key === 'includes') return (id: unknown, first = 0) => indexOf(id, first) >= 0;
        if (!isIndex(key)) return Reflect.get(list, key);
        if (--this.#readsLeft < 0) refuse('is too long for every node to iterate over');
        return `n${Number(key) + (Number(key) < skipped() ? 1 : 2)}`;
      },
      has: (list, key) => isIndex(key) || key in list,
      ownKeys: () => refuse("can't list its keys"),
      defineProperty: () => refuse("can't be modified"),
      deleteProperty: () => refuse("can't be modified"),
    });
  }
}

/**
 * Defines a field that's copied for each node the first time that the node reads it.
 * @param common A shared value that doesn't need to be copied.
 */
function onFirstUse(name: string, copy: () => unknown, common?: unknown): PropertyDescriptor {
  const keep = (node: object, value: unknown): unknown => {
    if (value !== common)
      Object.defineProperty(node, name, { value, writable: true, enumerable: true });
    return value;
  };
  return {
    get(this: object) {
      return keep(this, copy());
    },
    set(this: object, value: unknown) {
      keep(this, value);
    },
  };
}
