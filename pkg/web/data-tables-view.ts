/** A figure's data tables, each with a button that saves all of its rows. */
import { csvLine } from '../core/csv.ts';
import { tableHtml, type DataTable } from '../report/draw/data-tables.ts';
import { button, download, element, fileNameOf, scrollRegion } from './dom.ts';

/** Updates are debounced so that the tables aren't rebuilt during a pan or zoom. */
const DEBOUNCE_MS = 200;

/** The collapsible tables below a chart. They're only rendered while they're open. */
export class DataTablesView {
  readonly #body = element('div');
  readonly element: HTMLDetailsElement;
  readonly #tables: () => readonly DataTable[];
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(tables: () => readonly DataTable[]) {
    this.#tables = tables;
    this.element = element('details', {}, element('summary', {}, 'Show data'), this.#body);
    this.element.addEventListener('toggle', () => this.#render());
  }

  /** Schedules an update after the figure has changed. */
  update(): void {
    clearTimeout(this.#timer);
    if (this.element.open) this.#timer = setTimeout(() => this.#render(), DEBOUNCE_MS);
  }

  #render(): void {
    if (this.element.open) showTables(this.#body, this.#tables(), true);
  }
}

function tableView(table: DataTable, hasCaption: boolean): readonly HTMLElement[] {
  const region = scrollRegion(table.name);
  region.innerHTML = tableHtml({ ...table, name: hasCaption ? table.name : '' });
  const save = (): void => {
    const { name, columns, rows } = table.whole?.() ?? table;
    const lines = [columns, ...rows].map((row) => csvLine(row.map((cell) => cell ?? '')));
    download(`${fileNameOf(name)}.csv`, lines.join(''), 'text/csv');
  };
  const tools = button('Save as CSV', save, `Save as CSV: ${table.name}`);
  return [region, element('div', { class: 'table-tools' }, tools)];
}

/** Replaces the tables in `parent`, and keeps the reader's place in them. */
export function showTables(
  parent: HTMLElement,
  tables: readonly DataTable[],
  hasCaptions = false,
): void {
  const views = tables.flatMap((table) => tableView(table, hasCaptions));
  const places = [...parent.children].map((old) => ({
    left: old.scrollLeft,
    top: old.scrollTop,
    hasFocus: old.contains(document.activeElement),
  }));
  parent.replaceChildren(...views);
  for (const [i, view] of views.entries()) {
    const { hasFocus = false, ...scroll } = places[i] ?? {};
    view.scrollTo(scroll);
    if (hasFocus) (view.querySelector('button') ?? view).focus({ preventScroll: true });
  }
}
