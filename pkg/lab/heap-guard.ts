/** Ends a run while there's still enough memory to check its trace. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const MB = 2 ** 20;

/** The heap limit includes the space for young objects, which can't hold a trace. Newer versions of V8 have more of it. */
const YOUNG_BYTES = 48 * MB;

/** V8 gives up before the heap is completely full. */
const USABLE_SHARE = 0.85;

/** What checking a trace and drawing its report need for each record. */
const CHECK_BYTES_EACH = 150;

const RECORDS_PER_READING = 256;

export class HeapGuard {
  readonly #controller = new AbortController();
  readonly #limit = getHeapStatistics().heap_size_limit - YOUNG_BYTES;
  /** Keeps collections apart, because each one stops the run for a while. */
  #collectAbove = 0;
  #records = 0;

  /** Is aborted when the run has to end. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Call this for each record that the run keeps. */
  countRecord(): void {
    if (++this.#records % RECORDS_PER_READING !== 0 || this.signal.aborted) return;
    const allowed = USABLE_SHARE * this.#limit - CHECK_BYTES_EACH * this.#records;
    if (getHeapStatistics().used_heap_size < Math.max(allowed, this.#collectAbove)) return;
    const used = liveBytes();
    this.#collectAbove = used + this.#limit / 16;
    if (used < allowed) return;
    this.#controller.abort(
      `it was about to outgrow the memory limit (shorten the run, or set NODE_OPTIONS=--max-old-space-size=${Math.round((2 * this.#limit) / MB)})`,
    );
  }
}

/** Collects garbage first, because V8 lets it grow to several times the size of the live objects. */
function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  setFlagsFromString('--no-expose-gc');
  return getHeapStatistics().used_heap_size;
}
