/**
 * Stores the most recent rumors so that this node can resend them. The store is bounded by count, size, and age. Once
 * no live node stores a rumor, it can't be repaired.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import { textHash } from '../../../core/random.ts';
import type { RumorId, ParsedRumorId } from '../rumor.ts';
import { SpanSet } from './id-spans.ts';
import type { ReliableSettings } from './settings.ts';

type StoreSettings = Pick<ReliableSettings, 'storeMax' | 'storeBytesMax' | 'horizonMs'>;

export interface StoredRumor {
  readonly id: RumorId;
  readonly name: ParsedRumorId;
  readonly root: NodeId;
  /** Whether the root sends the rumor directly to every node. If so, other nodes only forward it on request. */
  readonly direct: boolean;
  /** The number of links that the rumor crossed to reach this node. */
  readonly hops: number;
  readonly payload: Json;
  readonly bytes: number;
  /** When the rumor was created, according to this node's clock. */
  readonly bornAt: number;
}

/** A summary of a store's contents. Identical stores have the same checksum, and different stores rarely do. */
export interface Checksum {
  readonly count: number;
  /** The sum of the IDs' 32-bit hashes, modulo 2^32. */
  readonly sum: number;
}

export class RumorStore {
  readonly #settings: StoreSettings;
  readonly #rumors = new Map<RumorId, StoredRumor>();
  readonly ids = new SpanSet();
  #bytes = 0;
  #sum = 0;

  constructor(settings: StoreSettings) {
    this.#settings = settings;
  }

  get size(): number {
    return this.#rumors.size;
  }

  get(id: RumorId): StoredRumor | undefined {
    return this.#rumors.get(id);
  }

  /** Stores a rumor, evicting the oldest rumors if there isn't enough room. */
  add(rumor: StoredRumor): void {
    const { storeMax, storeBytesMax } = this.#settings;
    this.#rumors.set(rumor.id, rumor);
    this.ids.add(rumor.name);
    this.#updateTotals(rumor, 1);
    for (const oldest of this.#rumors.values()) {
      if (oldest === rumor) return;
      if (this.#rumors.size <= storeMax && this.#bytes <= storeBytesMax) return;
      this.#remove(oldest);
    }
  }

  /** Drops the rumors that are older than the horizon. O(size). */
  expire(now: number): void {
    for (const rumor of this.#rumors.values()) {
      if (now - rumor.bornAt > this.#settings.horizonMs) this.#remove(rumor);
    }
  }

  get checksum(): Checksum {
    return { count: this.#rumors.size, sum: this.#sum };
  }

  #remove(rumor: StoredRumor): void {
    this.#rumors.delete(rumor.id);
    this.ids.delete(rumor.name);
    this.#updateTotals(rumor, -1);
  }

  #updateTotals({ id, bytes }: StoredRumor, sign: 1 | -1): void {
    this.#bytes += sign * bytes;
    this.#sum = (this.#sum + sign * textHash(id)) >>> 0;
  }
}
