/** Tracks the latest process at each address, to recognize when a new process replaces an earlier one. */
import type { KeyOf, NodeInfo } from './node-info.ts';
import { setBounded } from './bounded-map.ts';

/** The number of addresses for which the current process is remembered. */
const ADDRESSES_MAX = 16_384;

export class ProcessGenerations {
  readonly #keyOf: KeyOf;
  /** By node: the latest process, identified by the first incarnation that it has claimed. */
  readonly #latest = new Map<string, number>();

  constructor(keyOf: KeyOf) {
    this.#keyOf = keyOf;
  }

  /** Whether there has been a process at that address. */
  knows(node: NodeInfo): boolean {
    return this.#latest.has(this.#keyOf(node));
  }

  /** Whether a later process has replaced the one whose first incarnation is `born`. */
  isSuperseded(node: NodeInfo, born: number): boolean {
    return born < (this.#latest.get(this.#keyOf(node)) ?? 0);
  }

  /**
   * Records a process at an address.
   * @param born Its first incarnation. If absent, the process has just been started.
   * @returns whether it replaces an earlier one, and was not known yet.
   */
  register(node: NodeInfo, born?: number): boolean {
    const key = this.#keyOf(node);
    const before = this.#latest.get(key);
    const current = born ?? (before ?? 0) + 1;
    if (before !== undefined && current <= before) return false;
    setBounded(this.#latest, [key, current], ADDRESSES_MAX);
    return before !== undefined;
  }
}
