/** Ends a run while there's still enough memory to check its trace. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const MB = 2 ** 20;

/** The heap limit includes the space for young objects, which can't hold a trace. Newer versions of V8 have more of it. */
const YOUNG_BYTES = 48 * MB;

/** The share of the free heap that a run may fill. Checking it and drawing its report need the rest. */
const RUN_SHARE = 0.6;

const RECORDS_PER_READING = 256;

export class HeapGuard {
  readonly #controller = new AbortController();
  readonly #limit: number;
  readonly #allowed: number;
  #collectAbove: number;
  #records = 0;

  constructor() {
    const { heap_size_limit: limit, used_heap_size: used } = getHeapStatistics();
    this.#limit = limit - YOUNG_BYTES;
    this.#allowed = this.#collectAbove = used + RUN_SHARE * (this.#limit - used);
  }

  /** Is aborted when the run has to end. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Call this for each record that the run keeps. */
  countRecord(): void {
    if (++this.#records % RECORDS_PER_READING !== 0 || this.signal.aborted) return;
    if (getHeapStatistics().used_heap_size < this.#collectAbove) return;
    const used = liveBytes();
    this.#collectAbove = Math.max(this.#allowed, used + this.#limit / 16);
    if (used < this.#allowed) return;
    this.#controller.abort(
      `its trace was about to outgrow the memory limit (shorten the run, or set NODE_OPTIONS=--max-old-space-size=${Math.round((2 * this.#limit) / MB)})`,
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
