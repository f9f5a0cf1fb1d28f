/** An SVG drawing that fills the width of its container and is redrawn when that width changes. */
import { element } from './dom.ts';

/** The drawing width to use when printing. It fits common paper sizes. */
const PRINT_WIDTH_PX = 720;

export class ResponsiveSvg {
  readonly element = element('div', { class: 'picture' });
  readonly #draw: (width: number) => string;
  #width = 0;
  #isRedrawPending = false;

  /** @param draw Returns SVG for a width in pixels. */
  constructor(draw: (width: number) => string) {
    this.#draw = draw;
    // The observer doesn't fire until the next frame, which can be after the page's `load` event.
    if (document.readyState === 'loading')
      addEventListener('DOMContentLoaded', () => this.#onResize());
    new ResizeObserver(() => this.#onResize()).observe(this.element);
    addEventListener('beforeprint', () => this.#render(PRINT_WIDTH_PX));
    addEventListener('afterprint', () => this.#render(this.#width));
  }

  get width(): number {
    return this.#width;
  }

  /** Schedules a redraw for the next animation frame. Multiple calls in the same frame are coalesced. */
  redraw(): void {
    if (this.#isRedrawPending) return;
    this.#isRedrawPending = true;
    requestAnimationFrame(() => {
      this.#isRedrawPending = false;
      this.#render(this.#width);
    });
  }

  #onResize(): void {
    const width = Math.floor(this.element.clientWidth);
    if (width === this.#width) return;
    this.#width = width;
    this.#render(width);
  }

  #render(width: number): void {
    if (width > 0) this.element.innerHTML = this.#draw(width);
  }
}
