/** The visible time range of a run, with zoom and pan. */

/** The length of the window at maximum zoom. */
const LENGTH_MIN_MS = 0.01;

export class TimeWindow {
  fromMs = 0;
  untilMs = 1;
  #endMs = 1;

  constructor(endMs: number, fromMs = 0, untilMs = endMs) {
    this.setRunLength(endMs);
    this.move(fromMs, untilMs);
  }

  /** Updates the length of the run. If the window was showing the whole run, the window is resized to match. */
  setRunLength(endMs: number): void {
    const showsAll = this.fromMs === 0 && this.untilMs === this.#endMs;
    this.#endMs = Math.max(endMs, LENGTH_MIN_MS);
    this.move(this.fromMs, showsAll ? this.#endMs : this.untilMs);
  }

  get lengthMs(): number {
    return this.untilMs - this.fromMs;
  }

  /** Sets the window, shifting or shortening it to stay within the run. */
  move(fromMs: number, untilMs: number): void {
    const length = Math.min(this.#endMs, Math.max(LENGTH_MIN_MS, untilMs - fromMs));
    this.fromMs = Math.min(Math.max(0, fromMs), this.#endMs - length);
    this.untilMs = this.fromMs + length;
  }

  /** @param at The point that stays fixed while zooming, from 0 (the window's left edge) to 1 (its right edge). */
  zoom(factor: number, at = 0.5): void {
    const centre = this.fromMs + this.lengthMs * at;
    // Clamp the length first, so that zooming past a limit doesn't shift the window.
    const length = Math.min(this.#endMs, Math.max(LENGTH_MIN_MS, this.lengthMs * factor));
    this.move(centre - length * at, centre + length * (1 - at));
  }

  pan(share: number): void {
    this.move(this.fromMs + this.lengthMs * share, this.untilMs + this.lengthMs * share);
  }

  showAll(): void {
    this.move(0, this.#endMs);
  }
}
