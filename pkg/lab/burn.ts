/** The `burn` fault: a node alternates between a busy loop and a short pause in which it handles input. */

/** How long each busy loop lasts, in ms. */
export const BUSY_MS = 200;

/** The pause between two busy loops, in ms. */
export const IDLE_MS = 1;

/** Runs the busy loop in this process. The simulator doesn't spin, but models the fault with the same timing. */
export class Burner {
  #timer: NodeJS.Timeout | undefined;

  burn(on: boolean): void {
    clearTimeout(this.#timer);
    this.#timer = on ? setTimeout(() => this.#spin(), IDLE_MS) : undefined;
  }

  #spin(): void {
    const end = performance.now() + BUSY_MS;
    while (performance.now() < end);
    this.burn(true);
  }
}
