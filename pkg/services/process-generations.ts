/** Tracks the latest process at each address, to recognize when a new process replaces an earlier one. */
import { setBounded } from '../core/maps.ts';
import type { KeyOf, NodeInfo } from './node-info.ts';

/** The number of addresses for which the current process is remembered. */
const ADDRESSES_MAX = 16_384;

/**
 * Epochs tell processes apart, and membership's incarnations put them in order. Clocks do neither, because a machine
 * can boot with an earlier time.
 */
export interface Generation {
  readonly epoch: number;
  /** The highest incarnation that's known for the process or its predecessors. 0 without membership. */
  readonly incarnation: number;
}

export class ProcessGenerations {
  readonly #keyOf: KeyOf;
  readonly #latest = new Map<string, Generation>();

  constructor(keyOf: KeyOf) {
    this.#keyOf = keyOf;
  }

  /** Undefined if there has never been a process at that address. */
  latest(node: NodeInfo): Generation | undefined {
    return this.#latest.get(this.#keyOf(node));
  }

  /** Whether another process at that address has reached this one's incarnation. */
  isSuperseded(node: NodeInfo, { epoch, incarnation }: Generation): boolean {
    const latest = this.latest(node);
    return latest !== undefined && latest.epoch !== epoch && incarnation <= latest.incarnation;
  }

  /**
   * Records the process that's now at an address.
   * @returns whether it replaces another one.
   */
  register(node: NodeInfo, { epoch, incarnation }: Generation): boolean {
    const before = this.latest(node);
    const latest = { epoch, incarnation: Math.max(incarnation, before?.incarnation ?? 0) };
    setBounded(this.#latest, this.#keyOf(node), latest, ADDRESSES_MAX);
    return before !== undefined && before.epoch !== epoch;
  }
}
