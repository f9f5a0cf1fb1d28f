/**
 * Reads tables as spreadsheets, programs and measuring instruments save them, and the many number formats in
 * their cells.
 */
import papaparse from 'papaparse';
import { ConfigError } from '../../core/errors.ts';
import { readTextFile } from '../text-file.ts';
import { readNumber } from '../exact-numbers.ts';
import { isArray } from '../../core/json.ts';

export interface TableRow {
  /** Its first line in the file, from 1. */
  readonly line: number;
  /** Trimmed. */
  readonly cells: readonly string[];
}

export interface Table {
  /** The rows that are not empty. */
  readonly rows: readonly TableRow[];
  /** Whether commas mark decimals, and points separate thousands. */
  readonly isDecimalComma: boolean;
}

/** What is wrong with a file. */
export interface TableError {
  readonly message: string;
}

/** What separates the cells of a line. Any number of spaces counts as one. */
type Delimiter = '\t' | ';' | ',' | ' ';

const COMMENT = /^\s*[#%]\s+/;

export function readTable(file: string): Table | TableError {
  const text = readTableText(file);
  if (typeof text !== 'string') return text;
  if (/^\s*[[{]/.test(text)) return jsonTable(text);
  const lines = withoutComments(text.split('\n'));
  const delimiter = delimiterOf(lines.filter((line) => line.trim() !== ''));
  const rows =
    delimiter === ' ' ? spacedRows(lines.join('\n')) : separatedRows(lines.join('\n'), delimiter);
  if ('message' in rows) return rows;
  const signs = new Set(
    rows.flatMap(({ cells }) => cells.flatMap((cell) => currencyOf(cell.trim()) ?? [])),
  );
  if (signs.size > 1)
    return { message: `has amounts in ${[...signs].join(' and ')}; convert them to one currency` };
  const pointed = rows
    .flatMap(({ cells }) => cells)
    .filter((cell) => currencyOf(cell.trim()) !== undefined && /[.,]/.test(cell));
  if (pointed.length > 0 && pointed.every((cell) => /^\D*[1-9]\d{0,2}\.\d{3}\D*$/.test(cell))) {
    return {
      message: `has ${cellText(pointed[0])}, whose point may separate thousands or decimals; write the amounts without it, or without the sign`,
    };
  }
  const filled = rows
    .map(({ line, cells }) => ({ line, cells: cells.map(cleanCell) }))
    .filter(({ cells }) => cells.some((cell) => cell !== ''));
  return {
    rows: filled,
    isDecimalComma: usesDecimalComma(
      filled.flatMap(({ cells }) => cells),
      delimiter === ';',
    ),
  };
}

/** The text of a file, with the line ends unified: a file that several programs have edited may mix them. */
export function readTableText(file: string): string | TableError {
  try {
    return readTextFile(file).replaceAll(/\r\n?/g, '\n').trimEnd();
  } catch (error) {
    if (error instanceof ConfigError) return { message: error.issues[0]?.message ?? error.message };
    throw error;
  }
}

/** Empties the lines that are commented out. A comment without numbers above the data stays, as it may hold titles. */
function withoutComments(lines: readonly string[]): readonly string[] {
  const first = lines.findIndex((line) => !COMMENTED.test(line) && hasNumber(line));
  if (first < 0) return lines;
  return lines.map((line, i) =>
    COMMENTED.test(line) && (i > first || hasNumber(line)) ? '' : line,
  );
}

/** Spreadsheets write errors such as `#N/A` and `#DIV/0!`, and `#1` is a name. */
const COMMENTED = /^\s*(?:#(?!N\/A|[A-Z/0]+[!?]|\d)|%|\/\/)/;

function hasNumber(line: string): boolean {
  return line.split(/[\s,;"#%]+/).some((word) => isNumber(word.replace(/\p{Sc}/u, '')));
}

/** The sign of the currency, if the cell is an amount such as `$1,200.50` or `3,50 €`. */
function currencyOf(cell: string): string | undefined {
  const sign = /\p{Sc}/u.exec(cell)?.[0];
  return sign !== undefined && isNumber(withAsciiMinus(cell.replace(sign, '').trim()))
    ? sign
    : undefined;
}

/** Trims a cell and removes a comment sign before it, because a comment may hold the titles. */
function cleanCell(cell: string, place: number): string {
  const bare = place === 0 ? cell.replace(COMMENT, '').trim() : cell.trim();
  return withAsciiMinus(bare.replace(currencyOf(bare) ?? '', '').trim());
}

/** A list of numbers in JSON is a table with one column. */
function jsonTable(text: string): Table | TableError {
  let list: unknown;
  try {
    list = JSON.parse(text);
  } catch {
    return { message: 'is no table, and no list of numbers in JSON' };
  }
  if (!isArray(list) || !list.every((item) => typeof item === 'number')) {
    return { message: 'has JSON other than a list of numbers, such as [1, 2.5, 3]' };
  }
  const rows = list.map((item) => ({ line: 1, cells: [`${item}`] }));
  return { rows, isDecimalComma: false };
}

function separatedRows(text: string, delimiter: Delimiter): readonly TableRow[] | TableError {
  const rows: TableRow[] = [];
  let [line, from]: [number, number] = [1, 0];
  let broken: string | undefined;
  papaparse.parse<string[]>(text, {
    delimiter,
    step: ({ data, errors, meta: { cursor } }) => {
      const [error] = errors;
      if (error !== undefined) broken ??= `line ${line} has a quotation mark that is never closed`;
      rows.push({ line, cells: data });
      line += text.slice(from, cursor).split('\n').length - 1;
      from = cursor;
    },
  });
  return broken === undefined ? rows : { message: broken };
}

/** Columns with spaces between them, as `numpy.savetxt`, R and many instruments write them. */
function spacedRows(text: string): readonly TableRow[] {
  const rows = text.split('\n').map((line, i) => ({ line: i + 1, cells: wordsOf(line) }));
  const width = medianWidth(rows.map(({ cells }) => cells));
  return rows.map((row) => {
    const { cells } = row;
    // R gives the column of row names no title.
    return cells.length === width - 1 && !cells.some(isNumber)
      ? { ...row, cells: ['', ...cells] }
      : row;
  });
}

function wordsOf(line: string): readonly string[] {
  // `# x y` are titles.
  const words = line.replace(COMMENT, '').match(/"[^"]*"|\S+/g) ?? [];
  return words.map((word) => word.replaceAll('"', ''));
}

function medianWidth(rows: readonly (readonly string[])[]): number {
  const widths = rows.map(({ length }) => length).toSorted((a, b) => a - b);
  return widths[widths.length >> 1] ?? 0;
}

/** The delimiter that most lines have; a comma only if nothing else fits. @param lines Without empty ones. */
function delimiterOf(lines: readonly string[]): Delimiter {
  const most = (holds: (line: string) => boolean): boolean =>
    lines.filter(holds).length * 2 > lines.length;
  const clear = (['\t', ';'] as const).find((sign) => most((line) => line.includes(sign)));
  if (clear !== undefined) return clear;
  const hasCommas = most((line) => line.includes(','));
  // `12 500` is one number, and `21,5 23,4` are two.
  const words = lines.map((line) => (isNumber(line.trim()) ? [line] : wordsOf(line)));
  const width = medianWidth(words);
  const isSpaced =
    width > 1 &&
    most((line) => {
      const found = wordsOf(line);
      return found.length === width && (!hasCommas || found.every(isNumber));
    });
  if (isSpaced) return ' ';
  // One number a line with a decimal comma below a title without one.
  const [title = '', ...rest] = lines;
  const isOneColumn =
    !title.includes(',') &&
    rest.length > 0 &&
    rest.every((line) => /^\s*[+-]?\d+(?:,\d+)?\s*$/.test(line));
  return isOneColumn ? ';' : ',';
}

/** `12`, `-3.5`, `,5`, `1e-3` */
const PLAIN = /^[+-]?(?:\d+(?:[.,]\d*)?|[.,]\d+)(?:e[+-]?\d+)?$/i;

/** `12 500`, `1'234.5`, `1.234.567,89`: only groups of three digits belong together. */
const GROUPED = /^[+-]?\d{1,3}([ '\u2019\u00a0\u202f.,])\d{3}(?:\1\d{3})*(?:(?!\1)[.,]\d+)?$/;

/** How programs write that there is no value. */
const MISSING = /^(?:nan|na|n\/a|#n\/a|null|none|nil|missing|-+|\?)?$/i;

function withAsciiMinus(cell: string): string {
  return cell.replace(/^[\u2212\u2013](?=[\d.,])/, '-');
}

export function isNumber(cell: string | undefined): boolean {
  return cell !== undefined && (PLAIN.test(cell) || GROUPED.test(cell));
}

export function isMatrixEntry(cell: string): boolean {
  return isNumber(cell) || isFraction(cell);
}

/** `2/5` */
export function isFraction(cell: string): boolean {
  return /^-?\d+ ?\/ ?[1-9]\d*$/.test(cell);
}

/** Whether a cell is empty, or marks a missing value. */
export function isEmptyCell(cell: string): boolean {
  return MISSING.test(cell);
}

/** A cell for a message. */
export function cellText(cell = ''): string {
  return cell === '' ? 'nothing' : `"${cell}"`;
}

/**
 * Tells whether commas begin the decimals in a table. `30,250` alone may be either.
 * @param isLikely Decides ambiguous cases. Programs separate cells by semicolons where commas mark decimals.
 */
function usesDecimalComma(cells: readonly string[], isLikely: boolean): boolean {
  const withComma = cells.filter((cell) => cell.includes(',') && isNumber(cell));
  if (withComma.some((cell) => cell.lastIndexOf('.') > cell.lastIndexOf(','))) return false;
  const areThousands = withComma.every((cell) => /^[+-]?[1-9]\d{0,2}(?:,\d{3})+$/.test(cell));
  return withComma.length > 0 && (!areThousands || isLikely);
}

/** The number in a cell; a `LongNumber` if it has to be rounded. */
export function numberIn(cell: string, isDecimalComma: boolean): unknown {
  const bare = cell.replaceAll(/['\u2019\u00a0\u202f ]/g, '');
  const text = isDecimalComma
    ? bare.replaceAll('.', '').replace(',', '.')
    : bare.replaceAll(',', '');
  // Two points separate thousands in any locale.
  return readNumber(/\..*\./.test(text) ? text.replaceAll('.', '') : text);
}
