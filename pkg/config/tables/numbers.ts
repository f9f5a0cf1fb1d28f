/** Recognizes the numbers in a table's cells, whichever decimal mark and thousands separator they use. */
import type { DecimalMark } from '../../experiment/schema/sections/table-reference.ts';
import { AmbiguousFileError, DataFileError, cellText } from './readings.ts';
import type { Table } from './rows.ts';
import { groupBy } from '../../core/maps.ts';

export interface Cell {
  readonly line: number;
  readonly text: string;
}

/** Matches a sign, digits that may be in groups of three, decimals, and an exponent. */
const NUMBER: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^([+-]?)(?=\.?\d)(\d*|[1-9]\d{0,2}([, '\u2019\u00a0\u202f])\d{3}(?:\3\d{3})*)(?:\.(\d*))?(e[+-]?\d+)?$/i,
  ',': /^([+-]?)(?=,?\d)(\d*|[1-9]\d{0,2}([. '\u2019\u00a0\u202f])\d{3}(?:\3\d{3})*)(?:,(\d+))?(e[+-]?\d+)?$/i,
};
const MARKS = ['.', ','] as const;
/** The most common cells, which need no conversion. */
const PLAIN: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^-?\d+(?:\.\d+)?(?:e[+-]\d+)?$/,
  ',': /^-?\d+$/,
};
const CURRENCY = /(?<=^[+-]?)\p{Sc}\s?|\s?\p{Sc}$/u;

/** How programs write a missing value. That includes spreadsheet errors, such as `#DIV/0!`. */
const MISSING = /^(?:nan|na|#?n\/a|#[A-Z/0]+[!?]|null|none|nil|missing|err(?:or)?|-+|\?)?$/i;

/** The cell's number in JavaScript's notation, or undefined if it isn't a number with this decimal mark. */
export function standardNumber(cell: string, mark: DecimalMark): string | undefined {
  if (PLAIN[mark].test(cell)) return cell;
  // A leading $ or £ implies English notation.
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

/** A cell's value if it doesn't matter which decimal mark is right, as when comparing with 0. NaN for text. */
export function roughValue(cell = ''): number {
  const [numerator, denominator = 1] = isFraction(cell)
    ? cell.split('/')
    : [standardNumber(cell, '.') ?? standardNumber(cell, ',')];
  return Number(numerator) / Number(denominator);
}

export function isFraction(cell: string): boolean {
  return /^-?\d+ ?\/ ?[1-9]\d*$/.test(cell);
}

export function isMissingValue(cell: string): boolean {
  return MISSING.test(cell);
}

/** Whether the cells are 0, 1, 2, and so on, or the same sequence from 1. */
export function countsUp(cells: readonly string[]): boolean {
  const first = cells[0] === '0' ? 0 : 1;
  return cells.every((cell, i) => cell === `${first + i}`);
}

/**
 * Finds the decimal mark that explains all of the given numbers. The rest of the table only helps to break a tie.
 * @throws {DataFileError} if no mark fits, or if both fit and nothing decides between them.
 */
export function decimalMarkOf(numbers: readonly Cell[], table: Table): DecimalMark {
  const currencies = new Set(numbers.flatMap(({ text }) => /\p{Sc}/u.exec(text)?.[0] ?? []));
  if (currencies.size > 1)
    throw new DataFileError(
      `has amounts in ${[...currencies].join(' and ')}; convert them to one currency`,
    );
  const marked = groupBy(
    numbers.filter(({ text }) => /[.,]/.test(text)),
    ({ text }) => requiredMark(text),
  );
  // The open ones have exactly three digits after their only point or comma, as in 1.500.
  const [points = [], commas = [], open = []] = [...MARKS, undefined].map((mark) =>
    marked.get(mark),
  );
  if (table.decimal !== undefined) {
    const [wrong] = table.decimal === '.' ? commas : points;
    if (wrong === undefined) return table.decimal;
    throw new DataFileError(
      `line ${wrong.line} has ${cellText(wrong.text)}, which isn't a number with decimal: "${table.decimal}"`,
    );
  }
  const [[odd], [usual]] = points.length < commas.length ? [points, commas] : [commas, points];
  if (odd !== undefined && usual !== undefined) {
    throw new DataFileError(
      `line ${odd.line} has ${cellText(odd.text)}, but line ${usual.line} has ${cellText(usual.text)}; use the same decimal mark for all numbers`,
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
      : // Among numbers that all have three decimals, the odd separator is more likely a typo.
        [...points, ...commas].some(({ text }) => !/^[+-]?\d+[.,]\d{3}$/.test(text)) ||
        (shown === undefined && elsewhere === conventional);
  const doubtful = grouped ?? open[0];
  if (isCertain || doubtful === undefined) return mark;
  const [withPoint, withComma] = MARKS.map((each) => Number(standardNumber(doubtful.text, each)));
  throw new AmbiguousFileError(
    `line ${doubtful.line} has ${cellText(doubtful.text)}, whose separator could mark decimals or thousands; ` +
      `set {file: ..., decimal: "."} for ${withPoint} or decimal: "," for ${withComma}`,
  );
}

/** The decimal mark that a cell needs to be a number, or undefined if both or neither would do. */
function requiredMark(cell: string): DecimalMark | undefined {
  const [only, other] = MARKS.filter((mark) => standardNumber(cell, mark) !== undefined);
  return other === undefined ? only : undefined;
}

function markShownBy({ rows }: Table): DecimalMark | undefined {
  const [only, other] = new Set(
    rows.flatMap(({ cells }) => cells.flatMap((cell) => requiredMark(cell) ?? [])),
  );
  return other === undefined ? only : undefined;
}

/** A program that pads 1.5 to 1.500 would also pad 950, so seeing both suggests thousands. */
function mixesPrecisions(numbers: readonly Cell[]): boolean {
  return [/[.,]\d\d0$/, /^-?[1-9]\d*$/].every((form) =>
    numbers.some(({ text }) => form.test(text)),
  );
}
