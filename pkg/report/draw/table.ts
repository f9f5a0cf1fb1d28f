/** Tables as HTML. */
import { escape } from '../markup.ts';
import type { DataTable } from './numbers.ts';
import { numberText } from './text.ts';

/** More rows than this are slow to open, and too many to read. */
const ROWS_MAX = 500;

/** @param exact Whether numbers keep all their digits. */
export function tableHtml({ name, columns, rows }: DataTable, exact = true): string {
  const classes = columns.map((_, i) =>
    rows.every((row) => typeof row[i] !== 'string') ? ' class="number"' : '',
  );
  const cell = (value: string | number | null | undefined): string => {
    if (typeof value === 'number') return exact ? String(value) : numberText(value);
    return escape(value ?? '');
  };
  const more = rows.length - ROWS_MAX;
  return [
    `<table>${name === '' ? '' : `<caption>${escape(name)}</caption>`}<thead><tr>`,
    ...columns.map((column, i) => `<th scope="col"${classes[i] ?? ''}>${escape(column)}</th>`),
    '</tr></thead><tbody>',
    ...rows
      .slice(0, ROWS_MAX)
      .map(
        (row) => `<tr>${row.map((v, i) => `<td${classes[i] ?? ''}>${cell(v)}</td>`).join('')}</tr>`,
      ),
    '</tbody></table>',
    more > 0 ? `<p>${more.toLocaleString('en')} more rows are left out here.</p>` : '',
  ].join('');
}
