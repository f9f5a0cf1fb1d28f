/**
 * Tracks which calls have been accepted from each peer, so that no call runs twice if the network duplicates or
 * reorders frames. Call IDs can arrive out of order within a window. Older IDs are rejected.
 */
import type { NodeId } from '../../core/ids.ts';
import { getOrInsert, setBounded } from '../../core/maps.ts';

/** How far a call's ID can lag behind the newest ID and still be accepted. */
const WINDOW_SIZE = 1024;

/**
 * The maximum number of processes to track per peer. Late frames from a crashed process can still arrive, so we can't
 * tell which of two processes is newer. Each process gets its own window.
 */
const PROCESSES_MAX = 8;

export class DuplicateFilter {
  /** Keyed by peer, then by process epoch. */
  readonly #peers = new Map<NodeId, Map<number, CallWindow>>();

  /** Like `CallWindow.accept`, for the process identified by `from` and `epoch`. */
  accept(from: NodeId, epoch: number, id: number): boolean {
    let window = this.#peers.get(from)?.get(epoch);
    if (window === undefined) {
      window = new CallWindow();
      const processes = getOrInsert(this.#peers, from, () => new Map());
      setBounded(processes, epoch, window, PROCESSES_MAX);
    }
    return window.accept(id);
  }

  /** Whether we're currently tracking calls from the process identified by `from` and `epoch`. */
  knows(from: NodeId, epoch: number): boolean {
    return this.#peers.get(from)?.has(epoch) === true;
  }

  /** Drops the state for a peer that won't make any more calls. */
  forget(from: NodeId): void {
    this.#peers.delete(from);
  }
}

/** Tracks the calls accepted from one process. */
export class CallWindow {
  /** Calls with IDs up to this value are rejected. */
  #floor = 0;
  /** The accepted IDs above the floor. */
  readonly #above = new Set<number>();

  /** @returns false if the call was already accepted, or is too old for us to tell. */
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

  /** Drops all IDs up to `floor`. */
  #raiseFloor(floor: number): void {
    if (floor === this.#floor + 1) this.#above.delete(floor);
    else for (const id of this.#above) if (id <= floor) this.#above.delete(id);
    this.#floor = floor;
    while (this.#above.delete(this.#floor + 1)) this.#floor += 1;
  }
}
