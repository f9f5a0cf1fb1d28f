/** Warns when a column of inputs has a second plausible interpretation, which is too unlikely to reject the file for. */
import { shortList } from '../../core/wording.ts';
import { isNumber, isPlaceholder } from './numbers.ts';
import { cellText } from './readings.ts';
import { CORNER, usualWidth, type FileLayout, type Row, type Table } from './rows.ts';

/** The parts of a table that a column was read from. */
export interface ColumnSource {
  readonly table: Table;
  readonly header: Row | undefined;
  readonly body: readonly Row[];
  /** The 0-based column index. */
  readonly place: number;
}

/** @param layout What the user said about the file. A question that it answers needs no warning. */
export function columnWarnings(source: ColumnSource, layout: FileLayout): readonly string[] {
  return [
    ...skippedLines(source),
    ...(layout.header === undefined ? guessedHeader(source) : []),
    ...((layout.delimiter ?? layout.rowLabels) === undefined ? guessedThousands(source) : []),
  ];
}

/** A label such as `#f00` looks like a comment, and a missing value in a single column looks like a blank line. */
function skippedLines({ table, header, body, place }: ColumnSource): readonly string[] {
  const width = usualWidth(body);
  const start = (header ?? body[0])?.line ?? 0;
  const commented = table.comments
    .filter(({ line, cells }) => line > start && cells.length === width && isNumber(cells[place]))
    .map(({ line }) => line);
  const blank = width > 1 ? [] : blankLines(table, start, body.at(-1)?.line ?? 0);
  const lines = [...commented, ...blank].toSorted((a, b) => a - b).map(String);
  if (lines.length === 0) return [];
  return [
    `Skipped ${lines.length === 1 ? 'line' : 'lines'} ${shortList(lines, 6)}, because blank lines and comments aren't read as inputs.`,
  ];
}

function blankLines({ rows, comments }: Table, start: number, end: number): readonly number[] {
  const filled = new Set([...rows, ...comments].map(({ line }) => line));
  return Array.from({ length: end - start }, (_, i) => start + i).filter(
    (line) => !filled.has(line),
  );
}

/** A first row such as `Kyiv,2080` or `inf` could be data. */
function guessedHeader({ header, place }: ColumnSource): readonly string[] {
  if (header === undefined || CORNER.test(header.cells[0] ?? '')) return [];
  const name = header.cells[place] ?? '';
  const couldBeData = isNumber(name) ? header.cells.length === 2 : isPlaceholder(name);
  if (!couldBeData) return [];
  return [
    `Assumed that line ${header.line} is a header, although ${cellText(name)} could be a value. Set {file: ..., header: true} or header: false.`,
  ];
}

/** A row number, optionally followed by a three-digit value. */
const NUMBERED_ROW = /^(\d+)(?: [1-9]\d\d(?:[.,]\d+)?)?$/;

/** A line such as `1 559` could be a row number and a value. Filtering and sorting leave row numbers out of sequence. */
function guessedThousands({ table, body }: ColumnSource): readonly string[] {
  const spaced = body.find(({ cells }) => cells[0]?.includes(' '));
  if (table.delimiter !== 'none' || spaced === undefined) return [];
  const rowNumbers = new Set(body.map(({ text }) => NUMBERED_ROW.exec(text.trim())?.[1]));
  if (rowNumbers.has(undefined) || rowNumbers.size < body.length) return [];
  return [
    `Assumed that ${cellText(spaced.cells[0])} on line ${spaced.line} is one number. Set {file: ..., delimiter: none} if it is, or {file: ..., delimiter: space, rowLabels: true} if the lines start with row numbers.`,
  ];
}
