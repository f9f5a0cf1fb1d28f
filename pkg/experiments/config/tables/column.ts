/** Reads one number for each node out of a table: a column, or a row. */
import {
  cellText,
  isEmptyCell,
  isNumber,
  numberIn,
  readTable,
  type TableRow,
  type Table,
  type TableError,
} from './table.ts';

export type Column = { readonly values: readonly unknown[] } | TableError;

/** Selects numbers from a table. A column or row is given by its title or its 1-based position. */
export interface Selection {
  readonly column?: string | number | undefined;
  readonly row?: string | number | undefined;
}

/** @returns the numbers below the titles, or beside the title of a row; or what is wrong with the file. */
export function readColumn(file: string, { column, row }: Selection): Column {
  const table = readTable(file);
  if ('message' in table) return table;
  return row === undefined ? numbersInColumn(table, column) : numbersInRow(table, row);
}

function numbersInColumn(table: Table, column: string | number | undefined): Column {
  const { rows } = table;
  const found = findColumn(rows, column);
  if ('message' in found) return found;
  const { place, below } = found;
  const numberAt = (row: TableRow | undefined): boolean => isNumber(row?.cells[place]);
  const first = rows.findIndex((row, i) => i >= below && numberAt(row));
  const data = rows[first];
  if (data === undefined) return { message: `has no numbers in column ${column ?? place + 1}` };
  // Above the titles there may be a heading.
  const head = rows.findIndex(({ cells }) => data.cells.length < 2 || filledCells(cells) > 1);
  const skipped = rows
    .slice(Math.max(below, head), first)
    .find((row) => !isHeading(row, { place, data, isFirst: row === rows[head] }));
  if (skipped !== undefined) {
    const cell = skipped.cells[place] ?? '';
    const advice = isEmptyCell(cell)
      ? ''
      : `; if that is the title, write {file: ..., column: ${cell}}`;
    return { message: `${noNumber(skipped, place)}${advice}` };
  }
  const wrong = rows.slice(first).find((row) => !numberAt(row));
  if (wrong !== undefined) return { message: noNumber(wrong, place) };
  const last = rows.at(-1);
  if (place > 0 && TOTAL.test(last?.cells[0] ?? '')) {
    return {
      message: `line ${last?.line} has "${last?.cells[0]}", which is no node: leave it out`,
    };
  }
  const cells = rows.slice(first).map((row) => row.cells[place] ?? '');
  const isTitled = column !== undefined || first > 0;
  if (!isTitled && cells[0] === '0' && cells.slice(1).every((cell) => !/^[+-]?\d+$/.test(cell))) {
    return {
      message:
        'begins with 0, which may be a title or a number: write {file: ..., column: "0"} for the numbers below it, or column: 1 for all',
    };
  }
  return { values: cells.map((cell) => numberIn(cell, table.isDecimalComma)) };
}

function noNumber({ line, cells }: TableRow, place: number): string {
  return `line ${line} has ${cellText(cells[place])} where a number should stand`;
}

/** `(ms)` */
const UNIT = /^[[(].*[\])]$/;

/** What spreadsheets put below a column. */
const TOTAL = /^(?:grand )?(?:total|sum|average|mean|median|count|min|max)$/i;

/**
 * Titles and units come before the numbers. A row that resembles the first data row is data with a missing
 * number.
 */
function isHeading(
  { cells }: TableRow,
  {
    place,
    data,
    isFirst,
  }: { readonly place: number; readonly data: TableRow; readonly isFirst: boolean },
): boolean {
  const own = cells[place] ?? '';
  const others = cells.filter((cell, i) => i !== place && cell !== '');
  if (own !== '' && isEmptyCell(own)) return others.length === 0 && data.cells.length > 1;
  return (
    isFirst ||
    !cells.some((cell, i) => {
      const below = data.cells[i] ?? '';
      if (i === place || cell === '' || below === '' || UNIT.test(cell)) return false;
      return isNumber(cell) === isNumber(below);
    })
  );
}

function filledCells(cells: readonly string[]): number {
  return cells.filter((cell) => cell !== '').length;
}

interface ColumnPosition {
  /** From 0. */
  readonly place: number;
  /** The first row that may have numbers. */
  readonly below: number;
}

function findColumn(
  rows: readonly TableRow[],
  column: string | number | undefined,
): ColumnPosition | TableError {
  const width = Math.max(0, ...rows.map(({ cells }) => cells.length));
  if (typeof column === 'number') {
    if (!Number.isInteger(column) || column < 1 || column > width) {
      return { message: `has ${width} columns, so there is no column ${column}` };
    }
    return { place: column - 1, below: hasNumberedTitles(rows) ? 1 : 0 };
  }
  if (column !== undefined) {
    const wanted = column.trim().toLowerCase();
    const titleIn = ({ cells }: TableRow): number =>
      cells.findIndex((cell) => cell.toLowerCase() === wanted);
    const head = rows.findIndex((row) => titleIn(row) >= 0);
    const titles = rows[head];
    if (titles !== undefined) return { place: titleIn(titles), below: head + 1 };
    const known = rows
      .find(({ cells }) => cells.every((cell) => cell !== '' && !isNumber(cell)))
      ?.cells.join(', ');
    return {
      message: `has no column "${column}"${known === undefined ? '' : `; its columns are ${known}`}`,
    };
  }
  const numeric = Array.from({ length: width }, (_, place) => place).filter(
    (place) =>
      2 * rows.filter(({ cells }) => isNumber(cells[place])).length >= Math.max(1, rows.length - 1),
  );
  const [only = 0] = numeric;
  if (numeric.length <= 1) return { place: only, below: 0 };
  const titles = rows.find(({ cells }) => cells.every((cell) => cell !== '' && !isNumber(cell)));
  const names = numeric.map((place) => titles?.cells[place] ?? `${place + 1}`);
  return {
    message: `has numbers in the columns ${names.join(', ')}; say which: {file: ..., column: ${names[0]}}`,
  };
}

/** Whether the titles are numbers, as in `station, 2023, 2024` or `id, 0, 1, 2`: only the first row counts up. */
function hasNumberedTitles([head, next]: readonly TableRow[]): boolean {
  return countsUp(head) && !countsUp(next);
}

function countsUp(row: TableRow | undefined): boolean {
  const [name = '', ...numbers] = row?.cells ?? [];
  const first = Number(numbers[0]);
  return (
    !isNumber(name) &&
    numbers.length > 1 &&
    (first === 0 || (first >= 1900 && first <= 2100)) &&
    numbers.every((cell, i) => cell === `${first + i}`)
  );
}

function numbersInRow({ rows, isDecimalComma }: Table, row: string | number): Column {
  const below = rows.findIndex(({ cells }) => cells.slice(1).some(isNumber));
  const data = below < 0 ? [] : rows.slice(hasNumberedTitles(rows) ? 1 : below);
  const wanted = `${row}`.trim().toLowerCase();
  const found =
    typeof row === 'number'
      ? data[row - 1]
      : data.find(({ cells }) => cells[0]?.toLowerCase() === wanted);
  if (found === undefined) {
    return {
      message:
        typeof row === 'number'
          ? `has ${data.length} rows of numbers, so there is no row ${row}`
          : `has no row that begins with "${row}"`,
    };
  }
  const [name = '', ...cells] = found.cells;
  if (typeof row === 'number' && isNumber(name)) {
    return {
      message: `line ${found.line} begins with ${name}, which may be a title or a value: name the row by its title, {file: ..., row: "${name}"}, or save the file without that column`,
    };
  }
  const wrong = cells.findIndex((cell) => !isNumber(cell));
  if (wrong >= 0) return { message: noNumber(found, wrong + 1) };
  return { values: cells.map((cell) => numberIn(cell, isDecimalComma)) };
}
