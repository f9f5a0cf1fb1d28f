/**
 * Remembers which calls of a peer were already accepted: if a network duplicates or reorders frames, a call
 * must not run twice. Numbers may arrive out of order within a window; older ones are refused.
 */
import type { NodeId } from '../core/ids.ts';
import { getOrInsert, setBounded } from '../core/maps.ts';

/** How far behind the newest call an older one may arrive. */
const WINDOW_SIZE = 1024;

/**
 * How many processes are remembered per peer. Late frames of a dead process may still arrive, so it is not known
 * which of two processes is newer, and each has its own window.
 */
const PROCESSES_MAX = 8;

/** The calls of all peers. */
export class DuplicateFilter {
  /** By peer, and by the epoch of its process. */
  readonly #peers = new Map<NodeId, Map<number, CallWindow>>();

  /**
   * @param epoch Identifies the process.
   * @returns the same as `CallWindow.accept`.
   */
  accept(from: NodeId, epoch: number, id: number): boolean {
    let window = this.#peers.get(from)?.get(epoch);
    if (window === undefined) {
      window = new CallWindow();
      const processes = getOrInsert(this.#peers, from, () => new Map());
      setBounded(processes, epoch, window, PROCESSES_MAX);
    }
    return window.accept(id);
  }

  /** Whether this process has made calls, and hasn't been forgotten since. */
  knows(from: NodeId, epoch: number): boolean {
    return this.#peers.get(from)?.has(epoch) === true;
  }

  /** A peer will make no more calls. */
  forget(from: NodeId): void {
    this.#peers.delete(from);
  }
}

/** The calls of one process. */
export class CallWindow {
  /** Calls up to this number are refused. */
  #floor = 0;
  /** The accepted numbers above the floor. */
  readonly #above = new Set<number>();

  /** @returns false when the call was already accepted, or is too old to know. */
  accept(id: number): boolean {
    if (id <= this.#floor || this.#above.has(id)) return false;
    if (id === this.#floor + 1) {
      this.#floor = id;
      while (this.#above.delete(this.#floor + 1)) this.#floor += 1;
    } else {
      this.#above.add(id);
      if (id > this.#floor + WINDOW_SIZE) this.#raiseFloor(id - WINDOW_SIZE);
    }
    return true;
  }

  /** Drops the numbers up to `floor`. */
  #raiseFloor(floor: number): void {
    if (floor === this.#floor + 1) this.#above.delete(floor);
    else for (const id of this.#above) if (id <= floor) this.#above.delete(id);
    this.#floor = floor;
    while (this.#above.delete(this.#floor + 1)) this.#floor += 1;
  }
}
