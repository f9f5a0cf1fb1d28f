/** The collapsible data tables below a figure. They're only rendered while they're open. */
import { tableHtml, type DataTable } from '../report/draw/data-tables.ts';
import { element, scrollRegion } from './dom.ts';

/** Updates are debounced so that the tables aren't rebuilt during a pan or zoom. */
const DEBOUNCE_MS = 200;

export class DataTablesView {
  readonly #body: HTMLElement;
  readonly element: HTMLDetailsElement;
  readonly #tables: () => readonly DataTable[];
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @param name The name of the figure, for screen readers. */
  constructor(name: string, tables: () => readonly DataTable[]) {
    this.#tables = tables;
    this.#body = scrollRegion(`Data: ${name}`);
    this.element = element('details', {}, element('summary', {}, 'Show data'), this.#body);
    this.element.addEventListener('toggle', () => this.#render());
  }

  /** Schedules an update after the figure has changed. */
  update(): void {
    clearTimeout(this.#timer);
    if (this.element.open) this.#timer = setTimeout(() => this.#render(), DEBOUNCE_MS);
  }

  #render(): void {
    if (this.element.open)
      this.#body.innerHTML = this.#tables()
        .map((t) => tableHtml(t))
        .join('');
  }
}
