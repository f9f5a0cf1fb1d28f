/** Reads one number per node from a single table column or row. */
import { count, shortList } from '../../core/wording.ts';
import { readNumber } from '../exact-numbers.ts';
import { columnWarnings } from './column-warnings.ts';
import { hasHeader, tablesIn } from './delimiters.ts';
import {
  countsUp,
  decimalMarkOf,
  isMissingValue,
  isNumber,
  isPlaceholder,
  isWholeNumber,
  standardNumber,
  type Cell,
} from './numbers.ts';
import { AmbiguousFileError, DataFileError, agreedResult, cellText } from './readings.ts';
import {
  CORNER,
  filledWidth,
  hasNumbers,
  isSpaced,
  unevenRow,
  usualWidth,
  type FileLayout,
  type Row,
  type Table,
} from './rows.ts';
import { maySplitNumbers, shortHeaderError, startsWithLabels } from './short-header.ts';
import { findSummary, isSummaryTitle, summaryColumn } from './summaries.ts';

export interface Column {
  readonly values: readonly unknown[];
  /** Lists that might hold the node names: the other columns, or the header if the values came from a row. */
  readonly labels: readonly (readonly string[])[];
  /** Where the values were found. */
  readonly place: string;
  readonly warnings?: readonly string[];
}

/** Selects a column or row by name, or by position starting at 1. */
export interface Selection extends FileLayout {
  readonly column?: string | number | undefined;
  readonly row?: string | number | undefined;
  /** Whether the row's first cell is a name or a value. Applies when a row is selected by position. */
  readonly firstCell?: 'name' | 'value' | undefined;
}

/** @throws {DataFileError} unless every plausible interpretation of the text gives the same numbers. */
export function columnIn(text: string, selection: Selection): Column {
  const { column, row } = selection;
  if (column !== undefined && row !== undefined)
    throw new DataFileError('Set either column or row, but not both.');
  if (/^\s*(?:\{|\[\s*["{])/.test(text))
    throw new DataFileError('A JSON file must contain a list of numbers, such as [1, 2.5, 3].');
  const all = tablesIn(text, selection);
  const needsColumns =
    all.some(hasQuotedEmptyCorner) ||
    row !== undefined ||
    selection.rowLabels === true ||
    (typeof column === 'number' && column > 1);
  const single = all.find(({ delimiter }) => delimiter === 'none');
  const split = all.filter((table) => table !== single);
  if (single !== undefined && !needsColumns) for (const table of split) rejectRowNumbers(table);
  const tables =
    single === undefined || (needsColumns && split.length > 0)
      ? split
      : [...split.filter((table) => couldBeSeveralColumns(table, single)), single];
  const readings = tables.map((table) => ({
    settings: `delimiter: ${table.delimiter}`,
    read: () => selectedIn(table, selection),
  }));
  return agreedResult(readings, ({ values }) => values);
}

/** Whether the header is like R's `"" load`, which can't be the name of a single column. */
function hasQuotedEmptyCorner({ rows }: Table): boolean {
  return /^""\s+\S/.test(textHeader(rows)?.text ?? '');
}

/** Throws if lines such as `1,21` and `2,22` could be numbered rows as well as numbers with decimal commas. */
function rejectRowNumbers({ delimiter, shortHeader, rows }: Table): void {
  if (delimiter !== 'comma' || shortHeader === undefined) return;
  const body = rows.filter(({ line }) => line > shortHeader.line);
  if (body.length > 1 && countsUp(body.map(({ cells }) => cells[0] ?? '')))
    throw new AmbiguousFileError(
      `Line ${body[0]?.line} has ${cellText(body[0]?.text)}. Set {file: ..., rowLabels: true} if the lines start with row numbers, or delimiter: none if the commas are decimal marks.`,
    );
}

/** Whether lines such as `21,5` or `12 500` could be several columns rather than a single number. */
function couldBeSeveralColumns(table: Table, single: Table): boolean {
  if (
    hasHeader(table) ||
    (table.delimiter === 'comma' && (table.shortHeader?.cells.length ?? 0) > 1)
  )
    return true;
  const body = table.rows.filter(({ cells }) => isNumber(cells[0]));
  if (
    !body.every(
      ({ cells }) =>
        cells.length > 1 && cells.every((cell) => isNumber(cell) || /^nan?$/i.test(cell)),
    )
  )
    return false;
  const hasIds =
    isSpaced(table) && body.length > 2 && countsUp(body.map(({ cells }) => cells[0] ?? ''));
  return hasIds || body[0] === table.rows[0] || !hasHeader(single);
}

function selectedIn(table: Table, selection: Selection): Column {
  const { column, row, firstCell, rowLabels } = selection;
  const start = firstCell ?? (rowLabels === undefined ? undefined : rowLabels ? 'name' : 'value');
  const [only, second] = table.rows;
  const cells = only?.cells.slice(0, filledWidth(only.cells)) ?? [];
  const isList =
    second === undefined && column === undefined && (row ?? 1) === 1 && start !== 'name';
  if (
    only !== undefined &&
    isList &&
    (row === undefined || cells.every(isNumber)) &&
    isNumber(cells[0])
  )
    return {
      values: valuesOf(
        cells.map((text) => ({ ...only, text })),
        table,
      ),
      labels: [],
      place: `line ${only.line}`,
    };
  return row === undefined ? numbersInColumn(table, selection) : numbersInRow(table, row, start);
}

function valuesOf(cells: readonly Cell[], table: Table): readonly unknown[] {
  const wrong = cells.find(({ text }) => !isNumber(text));
  if (wrong !== undefined) throw new DataFileError(notNumber(wrong));
  const mark = decimalMarkOf(cells, table);
  return cells.map(({ text }) => readNumber(standardNumber(text, mark) ?? ''));
}

function notNumber({ line, text }: Cell): string {
  return `Line ${line} has ${cellText(text)} instead of a number.`;
}

function numbersInColumn(table: Table, { column, ...layout }: Selection): Column {
  const { place, header } =
    typeof column === 'string' ? columnTitled(table, column) : columnAt(table, column);
  const cellOf = ({ line, cells }: Row): Cell => ({ line, text: cells[place] ?? '' });
  const rest = table.rows.filter(({ line }) => line > (header?.line ?? 0));
  if (typeof column === 'string' && header && header === table.shortHeader)
    requireMatchingHeader(header, rest, table);
  const first = table.header === false ? 0 : rest.findIndex((row) => isNumber(cellOf(row).text));
  const body = rest.slice(first);
  const data = rest[first];
  if (data === undefined) {
    if (header !== undefined && rest.length > 0) requireMatchingHeader(header, rest, table);
    throw new DataFileError(`Column ${column ?? place + 1} doesn't contain any numbers.`);
  }
  const start = header || data.cells.length < 2 ? 0 : rest.findIndex(mayBeHeader);
  const above = rest.slice(Math.max(0, start), first);
  const skipped = above.find((row) => !isTitleRow(row, place, data, row === (header ?? above[0])));
  if (skipped !== undefined) {
    const hint = ' If that line is the header, set {file: ..., header: true}.';
    throw new DataFileError(
      notNumber(cellOf(skipped)) + (skipped === (header ?? above[0]) ? hint : ''),
    );
  }
  requireEvenRows(body);
  const titles = header ?? above.findLast((row) => fitsAbove(row, body, table)) ?? above[0];
  if (titles !== undefined && (typeof column === 'string' || maySplitNumbers(body, table)))
    requireMatchingHeader(titles, body, table);
  const values = valuesOf(body.map(cellOf), table);
  const summary = findSummary(body, place);
  if (summary !== undefined) {
    const label = summary.cells.find((cell, i) => i !== place && !isNumber(cell));
    throw new DataFileError(
      `Line ${summary.line} looks like a summary row, because its label is ${cellText(label)}. Remove the row or change its label.`,
    );
  }
  const labels = data.cells.flatMap((_, other) =>
    other === place ? [] : [body.map(({ cells }) => cells[other] ?? '')],
  );
  return {
    values,
    labels,
    place: `column ${place + 1}, starting at line ${data.line}`,
    warnings: columnWarnings(
      { table, header: titles, body, place },
      typeof column === 'string' ? { ...layout, header: true } : layout,
    ),
  };
}

/** Distinguishes a header, which fills several cells, from a caption, which fills only the first cell. */
function mayBeHeader({ cells }: Row): boolean {
  return filledWidth(cells) > 1;
}

/** Throws if the rows differ in width, ignoring any text or empty cells after their last number. */
function requireEvenRows(body: readonly Row[]): void {
  const width = usualWidth(body);
  const extent = numbersEnd(body.filter(({ cells }) => cells.length === width));
  const uneven = body.find((row) => row.cells.length !== width && numbersEnd([row]) !== extent);
  if (uneven !== undefined) throw unevenRow(uneven, width);
}

/** Returns the 1-based position of the last column that contains a number. */
function numbersEnd(rows: readonly Row[]): number {
  return rows.reduce((end, { cells }) => Math.max(end, cells.findLastIndex(isNumber) + 1), 0);
}

function fitsAbove({ cells }: Row, body: readonly Row[], table: Table): boolean {
  if (isSpaced(table)) return cells.length === usualWidth(body);
  return (
    cells.length >= numbersEnd(body) && body.some((row) => row.cells.length >= filledWidth(cells))
  );
}

function requireMatchingHeader(header: Row, body: readonly Row[], table: Table): void {
  const [own, width] = [header.cells.length, usualWidth(body)];
  const isShort = own === width - 1;
  if (isShort && table.rowLabels === false) return;
  const mayBeShifted = isShort && startsWithLabels(header, body, table) !== false;
  if (!mayBeShifted && fitsAbove(header, body, table)) return;
  if (isShort && !maySplitNumbers(body, table)) throw shortHeaderError(header);
  const fix = isShort
    ? 'If the numbers have decimal commas, quote them. If the first column has no name, set {file: ..., rowLabels: true}'
    : isSpaced(table)
      ? 'Quote any names that contain spaces, or select the column by position'
      : 'Give each column exactly one name';
  throw new DataFileError(
    `Line ${header.line} has ${count(own, 'column name')}, but the data rows have ${count(width, 'cell')}. ${fix}.`,
  );
}

/** A unit in brackets, such as `(ms)`. */
const UNIT = /^[[(].*[\])]$/;
/** A number with one stray character, such as `21.5x`, `2O.9`, or `21..5`. */
const MISTYPED = /^[+-]?\d[\d.,]*(?: ?[^\s:/-])?[\d.,]*$|^[+-]?\d[\d.,]*e[+-]\d/i;

/** Whether a row holds column names or units, as opposed to data with a missing or mistyped number. */
function isTitleRow({ cells }: Row, place: number, data: Row, isHeader: boolean): boolean {
  const own = cells[place] ?? '';
  const pairs = cells.flatMap((cell, i) =>
    i === place || cell === '' ? [] : [[cell, data.cells[i] ?? ''] as const],
  );
  if ((own !== '' || pairs.length === 0) && isMissingValue(own))
    return pairs.length === 0 && data.cells.length > 1;
  if (!isHeader)
    return (
      !MISTYPED.test(own) &&
      !isPlaceholder(own) &&
      !/^\P{L}*\d\P{L}*$/u.test(own) &&
      pairs.every(
        ([cell, below]) => below === '' || UNIT.test(cell) || isNumber(cell) !== isNumber(below),
      )
    );
  if (pairs.some(([cell, below]) => !isNumber(cell) && isNumber(below))) return true;
  const isData =
    own === '' ||
    MISTYPED.test(own) ||
    own.split(/\s+/).every(isNumber) ||
    pairs.some(([cell]) => isNumber(cell));
  return !isData || cells.length !== data.cells.length;
}

interface ColumnPosition {
  /** The 0-based column index. */
  readonly place: number;
  /** The header row. Undefined if there's none, or if any text above the first number serves as the header. */
  readonly header: Row | undefined;
}

function columnTitled({ rows, comments }: Table, title: string): ColumnPosition {
  const wanted = title.trim().replace(/^[#%]\s*/, '');
  const firstData = rows.find(({ cells }) => cells.some(isNumber))?.line ?? 0;
  // Search the comments above the data too, because NumPy and gnuplot write the header as a comment.
  const candidates = [...rows, ...comments.filter(({ line }) => line < firstData).toReversed()];
  for (const key of [(cell: string) => cell, (cell: string) => cell.toLowerCase()]) {
    const isWanted = (cell: string): boolean => key(cell.replace(/^[#%]\s*/, '')) === key(wanted);
    const header = candidates.find(({ cells }) => cells.some(isWanted));
    if (header === undefined) continue;
    const place = header.cells.findIndex(isWanted);
    if (
      isNumber(wanted) &&
      rows.some(({ line, cells }) => line < header.line && isNumber(cells[place]))
    )
      break;
    if (header.cells.findLastIndex(isWanted) === place) return { place, header };
    throw new DataFileError(
      `More than one column is named ${cellText(title)}. Select the column by position instead.`,
    );
  }
  const known = textHeader(rows)?.cells.filter(Boolean);
  throw new DataFileError(
    `There's no column named ${cellText(title)}.${known === undefined ? '' : ` The columns are ${shortList(known, 12)}.`}`,
  );
}

function textHeader(rows: readonly Row[]): Row | undefined {
  return rows[rows.findIndex(({ cells }) => cells.some(isNumber)) - 1];
}

/** @param position The 1-based column number. Defaults to the only numeric column. */
function columnAt(table: Table, position: number | undefined): ColumnPosition {
  const { rows } = table;
  const width = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  if (position !== undefined && position > width)
    throw new DataFileError(
      `The file has ${count(width, 'column')}, so there's no column ${position}. If that's a column name, quote it: "${position}".`,
    );
  // Choosing the first column of a one-column file is another way to say that the file has no header.
  const header =
    width === 1 && position === 1 && table.header !== true ? undefined : numericHeader(table);
  if (position !== undefined) return { place: position - 1, header };
  const counts = Array.from({ length: width }, () => 0);
  for (const { cells } of rows)
    for (const [place, cell] of cells.entries())
      if (isNumber(cell)) counts[place] = (counts[place] ?? 0) + 1;
  const most = counts.reduce((a, b) => Math.max(a, b), 1);
  const numeric = [...counts.keys()].filter((place) => 2 * (counts[place] ?? 0) >= most);
  // R and pandas write their row numbers under an empty name.
  const hasLabels = table.rowLabels ?? (header ?? textHeader(rows))?.cells[0] === '';
  if (hasLabels && numeric[0] === 0 && numeric.length > 1) numeric.shift();
  // If the only numeric column holds row numbers, look for the column that the user probably meant. That column may
  // have been missed above because some of its values have units or are missing.
  const body = rows.filter(({ cells }) => isNumber(cells[0]));
  const meant = [...counts.keys()].find(
    (place) =>
      place > 0 &&
      body.every(
        ({ cells }) =>
          /^[-+]?\.?\d/.test(cells[place] ?? '') || isMissingValue(cells[place] || 'absent'),
      ),
  );
  const hasOnlyIds =
    numeric.join() === '0' &&
    body.length > 1 &&
    body.every(({ cells }) => isWholeNumber(cells[0] ?? '')) &&
    (hasLabels || (meant !== undefined && countsUp(body.map(({ cells }) => cells[0] ?? ''))));
  if (hasOnlyIds) {
    const place = meant ?? 1;
    const row = body.find(({ cells }) => !isNumber(cells[place]));
    throw new AmbiguousFileError(
      `Line ${row?.line} has ${cellText(row?.cells[place])} in column ${place + 1} instead of a number. To use the first column, set {file: ..., column: 1}.`,
    );
  }
  if (numeric.length <= 1) return { place: numeric[0] ?? 0, header };
  const titles = textHeader(rows)?.cells;
  const names = numeric.map(
    (place) => (titles?.length === width && titles[place]) || `${place + 1}`,
  );
  const asRow =
    rows.filter((row) => row !== header && hasNumbers(row)).length === 1
      ? ' To read one input from each column, set row: 1.'
      : '';
  throw new AmbiguousFileError(
    `The file has more than one numeric column (${shortList(names, 12)}). Choose one with {file: ..., column: NAME}, by its name or number.${asRow}`,
  );
}

/** Returns the first row if it's a header with numeric column names, as in `station,2023,2024` or `,70411,70502`. */
function numericHeader({ rows, header, shortHeader }: Table): Row | undefined {
  const [head, ...below] = rows;
  // A lone cell above two columns could be a caption, or the header itself.
  if (
    header === true &&
    shortHeader?.cells.length === 1 &&
    !CORNER.test(rows[rows.indexOf(shortHeader) + 1]?.cells[0] ?? '')
  )
    throw shortHeaderError(shortHeader);
  if (header !== undefined) {
    const width = usualWidth(rows);
    return header
      ? rows.find(
          ({ cells }) =>
            width < 2 ||
            cells.filter(Boolean).length > 1 ||
            (cells.length === width && cells[0] === ''),
        )
      : undefined;
  }
  const next = below[0];
  if (head === undefined || next === undefined) return undefined;
  const [corner = '', ...titles] = head.cells;
  const isNumberedData =
    below.length > 1 &&
    titles.length < 2 &&
    countsUp(rows.map(({ cells }) => cells[0] ?? '')) &&
    below.some(({ cells }) => isWholeNumber(cells.at(-1) ?? ''));
  // A first row of 0, 1, 2, ... may be the default header that pandas writes. In a one-column file, treat a leading 0
  // as ambiguous only if none of the values below it are integers.
  if (
    corner === '0' &&
    countsUp(head.cells) &&
    !isNumberedData &&
    (titles.length > 0 || below.every(({ text }) => !/^\s*[+-]?\d+\s*$/.test(text)))
  )
    throw new AmbiguousFileError(
      `The file starts with ${shortList(head.cells, 4)}, which could be a header or data. Set {file: ..., header: true} or header: false.`,
    );
  if (isNumber(corner) || titles.length === 0 || !titles.every((title) => /^\d+$/.test(title)))
    return undefined;
  const areYears =
    titles.every((title) => /^(?:19|20)\d\d$/.test(title)) &&
    below.every(({ cells }) => !cells.slice(1).some((cell) => /^[12]\d{3}(?!\d)/.test(cell)));
  const hasCorner = CORNER.test(corner) && !below.some(({ cells }) => CORNER.test(cells[0] ?? ''));
  return areYears || hasCorner || (isSequence(titles) && !isSequence(next.cells.slice(1)))
    ? head
    : undefined;
}

/** Whether the cells are consecutive indexes or years. */
function isSequence(cells: readonly string[]): boolean {
  const first = Number(cells[0]);
  const isStart = first === 0 || (first >= 1900 && first <= 2100);
  return isStart && cells.length > 1 && cells.every((cell, i) => cell === `${first + i}`);
}

function numbersInRow(
  table: Table,
  row: string | number,
  firstCell: Selection['firstCell'],
): Column {
  const { rows } = table;
  const numeric = numericHeader(table);
  const start = numeric
    ? rows.indexOf(numeric) + 1
    : rows.findIndex(({ cells }) => cells.slice(1).some(isNumber));
  const body = start < 0 ? [] : rows.slice(start);
  const wanted = `${row}`.trim().toLowerCase();
  const [found, again] =
    typeof row === 'number'
      ? [body[row - 1]]
      : body.filter(({ cells }) => cells[0]?.toLowerCase() === wanted);
  if (found === undefined)
    throw new DataFileError(
      typeof row === 'number'
        ? `The file has ${count(body.length, 'row')} of numbers, so there's no row ${row}.`
        : `There's no row labeled ${cellText(row)}.`,
    );
  if (again !== undefined)
    throw new DataFileError(
      `More than one row is labeled ${cellText(`${row}`)}. Select the row by position instead.`,
    );
  const [name = ''] = found.cells;
  if (typeof row === 'number' && isNumber(name) && firstCell === undefined)
    throw new AmbiguousFileError(
      `Line ${found.line} starts with ${name}, which could be a value or the row's label. Set {file: ..., row: ${row}, firstCell: value} or firstCell: name.`,
    );
  const header = rows[start - 1];
  requireEvenRows(body);
  if (header !== undefined && mayBeHeader(header) && maySplitNumbers(body, table))
    requireMatchingHeader(header, body, table);
  const skipped = firstCell === 'value' ? 0 : 1;
  const columns = [...body, ...(header && fitsAbove(header, body, table) ? [header] : [])];
  const end = columns.reduce((most, { cells }) => Math.max(most, filledWidth(cells)), 0);
  const cells = Array.from({ length: end - skipped }, (_, i) => ({
    line: found.line,
    text: found.cells[i + skipped] ?? '',
  }));
  const values = valuesOf(cells, table);
  const titles = header?.cells.slice(skipped, end) ?? [];
  const last = titles.at(-1) ?? '';
  if (isSummaryTitle(last)) throw summaryColumn(last);
  const place = `line ${found.line}${skipped === 0 ? '' : `, after the label ${cellText(name)}`}`;
  return { values, labels: titles.length === cells.length ? [titles] : [], place };
}
