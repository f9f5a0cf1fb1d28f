/** The `burn` fault: a node alternates between a busy loop and a short pause in which it handles input. */

/** How long each busy loop lasts, in ms. */
export const BUSY_MS = 200;

/** The pause between two busy loops, in ms. */
export const IDLE_MS = 1;

/** Runs the busy loop in this process. The simulator doesn't spin, but models the fault with the same timing. */
export class Burner {
  readonly #flush: () => void;
  #timer: NodeJS.Timeout | undefined;
  #immediate: NodeJS.Immediate | undefined;

  /** @param flush Writes the messages that the node has queued, so that they don't wait for the next busy loop to end. */
  constructor(flush: () => void) {
    this.#flush = flush;
  }

  burn(on: boolean): void {
    clearTimeout(this.#timer);
    clearImmediate(this.#immediate);
    if (!on) return;
    // An immediate runs after I/O, so the node reads its sockets even if its timers use up the whole pause.
    this.#timer = setTimeout(() => {
      this.#immediate = setImmediate(() => this.#spin());
    }, IDLE_MS);
  }

  #spin(): void {
    this.#flush();
    const end = performance.now() + BUSY_MS;
    while (performance.now() < end);
    this.burn(true);
  }
}
