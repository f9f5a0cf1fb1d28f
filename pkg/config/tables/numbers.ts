/** Parses numbers in table cells, regardless of which decimal mark and thousands separator they use. */
import type { DecimalMark } from '../../experiment/schema/sections/table-reference.ts';
import { AmbiguousFileError, DataFileError, cellText } from './readings.ts';
import { groupBy } from '../../core/maps.ts';

/** The rest of the table, which can show what a comma in a number means. */
interface Surroundings {
  readonly decimal?: DecimalMark | undefined;
  readonly delimiter: string | undefined;
  readonly rows: readonly { readonly cells: readonly string[] }[];
}

export interface Cell {
  readonly line: number;
  readonly text: string;
}

/** Matches a number's sign, integer part (possibly in groups of three digits), decimals, and exponent. */
const NUMBER: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^([+-]?)(?=\.?\d)(\d*|[1-9]\d{0,2}([, '\u2019\u00a0\u202f])\d{3}(?:\3\d{3})*)(?:\.(\d*))?(e[+-]?\d+)?$/i,
  ',': /^([+-]?)(?=,?\d)(\d*|[1-9]\d{0,2}([. '\u2019\u00a0\u202f])\d{3}(?:\3\d{3})*)(?:,(\d+))?(e[+-]?\d+)?$/i,
};
const MARKS = ['.', ','] as const;
/** A fast path for the most common cells, which don't need any conversion. */
const PLAIN: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^-?\d+(?:\.\d+)?(?:e[+-]\d+)?$/,
  ',': /^-?\d+$/,
};
const CURRENCY = /(?<=^[+-]?)\p{Sc}\s?|\s?\p{Sc}$/u;

/** Common spellings of a missing value, including spreadsheet errors such as `#DIV/0!`. */
const MISSING = /^(?:nan|na|#?n\/a|#[A-Z/0]+[!?]|null|none|nil|missing|err(?:or)?|-+|\?)?$/i;

/** Converts a cell to JavaScript number notation. Returns undefined if it isn't a number with this decimal mark. */
export function standardNumber(cell: string, mark: DecimalMark): string | undefined {
  if (PLAIN[mark].test(cell)) return cell;
  // Rule out a decimal comma, because amounts that start with $ or £ use a decimal point.
  if (mark === ',' && /^-?[$\u00a3]/.test(cell)) return undefined;
  const match = NUMBER[mark].exec(cell.replace(/^[\u2212\u2013]/, '-').replace(CURRENCY, ''));
  if (match === null) return undefined;
  const [, sign, whole = '', separator, decimals = '', exponent = ''] = match;
  const digits = separator === undefined ? whole : whole.replaceAll(separator, '');
  return `${sign === '-' ? '-' : ''}${digits || '0'}${decimals && `.${decimals}`}${exponent}`;
}

export function isNumber(cell = ''): boolean {
  return MARKS.some((mark) => standardNumber(cell, mark) !== undefined);
}

/** Parses a cell when the decimal mark doesn't matter, such as for a comparison with 0. Returns NaN for text. */
export function roughValue(cell = ''): number {
  const [numerator, denominator = 1] = isFraction(cell)
    ? cell.split('/')
    : [standardNumber(cell, '.') ?? standardNumber(cell, ',')];
  return Number(numerator) / Number(denominator);
}

export function isWholeNumber(text: string): boolean {
  return /^\d{1,15}$/.test(text);
}

export function isFraction(cell: string): boolean {
  return /^-?\d+ ?\/ ?[1-9]\d*$/.test(cell);
}

export function isMissingValue(cell: string): boolean {
  return MISSING.test(cell);
}

/** Whether a cell stands in for a finite number, as `Inf` and `<NA>` do. A row number may come first, as in `1 NA`. */
export function isPlaceholder(cell: string): boolean {
  const value = cell.replace(/^\d+\s+/, '');
  return (
    value !== '' && (isMissingValue(value) || /^(?:[+-]?inf(?:inity)?|<na>|\.|"")$/i.test(value))
  );
}

/** Whether the cells are consecutive integers starting at 0 or 1. */
export function countsUp(cells: readonly string[]): boolean {
  const first = cells[0] === '0' ? 0 : 1;
  return cells.every((cell, i) => cell === `${first + i}`);
}

/**
 * Finds the decimal mark that's consistent with all of the numbers. The rest of the table is used only to break ties.
 * @throws {DataFileError} if neither mark fits, or if both fit and the tie can't be broken.
 */
export function decimalMarkOf(numbers: readonly Cell[], table: Surroundings): DecimalMark {
  const currencies = new Set(numbers.flatMap(({ text }) => /\p{Sc}/u.exec(text)?.[0] ?? []));
  if (currencies.size > 1)
    throw new DataFileError(
      `The file has amounts in ${[...currencies].join(' and ')}. Convert them to a single currency.`,
    );
  const marked = groupBy(
    numbers.filter(({ text }) => /[.,]/.test(text)),
    ({ text }) => requiredMark(text),
  );
  // `open` holds the ambiguous numbers, which have exactly three digits after a single point or comma, as in 1.500.
  const [points = [], commas = [], open = []] = [...MARKS, undefined].map((mark) =>
    marked.get(mark),
  );
  if (table.decimal !== undefined) {
    const [wrong] = table.decimal === '.' ? commas : points;
    if (wrong === undefined) return table.decimal;
    throw new DataFileError(
      `Line ${wrong.line} has ${cellText(wrong.text)}, which isn't a valid number when decimal is "${table.decimal}".`,
    );
  }
  const [[odd], [usual]] = points.length < commas.length ? [points, commas] : [commas, points];
  if (odd !== undefined && usual !== undefined) {
    throw new DataFileError(
      `Line ${odd.line} has ${cellText(odd.text)}, but line ${usual.line} has ${cellText(usual.text)}. Use the same decimal mark for all numbers.`,
    );
  }
  const findGrouped = (mark: DecimalMark): Cell | undefined =>
    open.find(({ text }) => !text.includes(mark));
  const shown = usual === undefined ? undefined : requiredMark(usual.text);
  if (open.length === 0) return shown ?? '.';
  const conventional = table.delimiter === 'semicolon' ? ',' : '.';
  const elsewhere = shown ?? markShownBy(table);
  const mark = elsewhere ?? conventional;
  const grouped = findGrouped(mark);
  const isCertain =
    grouped === undefined
      ? elsewhere !== undefined || (currencies.size === 0 && !mixesPrecisions(numbers))
      : // Some numbers seem to group thousands with the other mark, but it may be a typo if all have three decimals.
        [...points, ...commas].some(({ text }) => !/^[+-]?\d+[.,]\d{3}$/.test(text)) ||
        (shown === undefined && elsewhere === conventional);
  const doubtful = grouped ?? open[0];
  if (isCertain || doubtful === undefined) return mark;
  const [withPoint, withComma] = MARKS.map((each) => Number(standardNumber(doubtful.text, each)));
  throw new AmbiguousFileError(
    `Line ${doubtful.line} has ${cellText(doubtful.text)}, where the separator could mark either decimals or thousands. ` +
      `To read it as ${withPoint}, set {file: ..., decimal: "."}. To read it as ${withComma}, set decimal: ",".`,
  );
}

/** Returns the only decimal mark that makes the cell a valid number, or undefined if both or neither do. */
function requiredMark(cell: string): DecimalMark | undefined {
  const [only, other] = MARKS.filter((mark) => standardNumber(cell, mark) !== undefined);
  return other === undefined ? only : undefined;
}

function markShownBy({ rows }: Surroundings): DecimalMark | undefined {
  const [only, other] = new Set(
    rows.flatMap(({ cells }) => cells.flatMap((cell) => requiredMark(cell) ?? [])),
  );
  return other === undefined ? only : undefined;
}

/** Whether the cells mix forms like 1.500 and 950. If the point were a decimal mark, we'd expect 950.000. */
function mixesPrecisions(numbers: readonly Cell[]): boolean {
  return [/[.,]\d\d0$/, /^-?[1-9]\d*$/].every((form) =>
    numbers.some(({ text }) => form.test(text)),
  );
}
