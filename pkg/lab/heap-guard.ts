/** Ends a run while there's still enough memory to check its trace. */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const MB = 2 ** 20;

/** The heap limit includes the space for young objects, which can't hold a trace. Newer versions of V8 have more of it. */
const YOUNG_BYTES = 48 * MB;

/** V8 gives up before the heap is completely full. */
const USABLE_SHARE = 0.85;

/** It also gives up on a small heap that has no room to promote a full 16 MB of young objects. */
const FREE_BYTES_MIN = 22 * MB;

/** What checking a trace and drawing its report need for each record. */
const CHECK_BYTES_EACH = 150;

/**
 * A run goes on only if a collection leaves it this much room. That keeps collections rare, which matters because TCP
 * nodes keep running during each one, and their backlog of records still has to fit after the run ends.
 */
const HEADROOM_SHARE = 1 / 16;

const RECORDS_PER_READING = 256;

export class HeapGuard {
  readonly #controller = new AbortController();
  readonly #limit = getHeapStatistics().heap_size_limit - YOUNG_BYTES;
  #records = 0;

  /** Is aborted when the run has to end. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Call this for each record that the run keeps. */
  countRecord(): void {
    if (++this.#records % RECORDS_PER_READING !== 0 || this.signal.aborted) return;
    const usable = Math.min(USABLE_SHARE * this.#limit, this.#limit - FREE_BYTES_MIN);
    const allowed = usable - CHECK_BYTES_EACH * this.#records;
    if (oldBytes() < allowed || liveBytes() < allowed - HEADROOM_SHARE * this.#limit) return;
    this.#controller.abort(
      `it was about to outgrow the memory limit (shorten the run, or set NODE_OPTIONS=--max-old-space-size=${Math.round((2 * this.#limit) / MB)})`,
    );
  }
}

/** Leaves out young objects, most of which are garbage. */
function oldBytes(): number {
  return getHeapSpaceStatistics()
    .filter((space) => space.space_name !== 'new_space')
    .reduce((sum, space) => sum + space.space_used_size, 0);
}

/** Collects garbage first, because V8 lets it grow to several times the size of the live objects. */
function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  setFlagsFromString('--no-expose-gc');
  return getHeapStatistics().used_heap_size;
}
