/** Splits text into rows and cells. The readers for inputs, delays, weights, and graphs all use this module. */
import type { DecimalMark, Delimiter } from '../../experiment/schema/sections/table-reference.ts';
import { countsUp, isNumber } from './numbers.ts';
import { DataFileError } from './readings.ts';

/** The user's description of a file's layout. Anything that's omitted is inferred. */
export interface FileLayout {
  readonly delimiter?: Delimiter | undefined;
  readonly decimal?: DecimalMark | undefined;
  readonly header?: boolean | undefined;
  readonly rowLabels?: boolean | undefined;
}

export interface Line {
  /** The 1-based line number. */
  readonly line: number;
  readonly text: string;
}

export interface Row extends Line {
  /** The cells, trimmed and with quotes removed. */
  readonly cells: readonly string[];
}

export interface Lines {
  readonly content: readonly Line[];
  /** The comment lines, with their comment markers removed. */
  readonly comments: readonly Line[];
}

/** A file that's been split with a particular delimiter. */
export interface Table extends FileLayout {
  readonly delimiter: Delimiter;
  /** The nonempty rows. */
  readonly rows: readonly Row[];
  readonly comments: readonly Row[];
}

/** Delimiters in order of precedence. Tabs come before commas, because tab-separated cells may contain commas. */
const SEPARATORS: Readonly<Record<Delimiter, string | RegExp>> = {
  tab: '\t',
  semicolon: ';',
  comma: ',',
  space: /[ \t]+/,
  aligned: / {2,}/,
  none: '\n',
};

/** Matches a comment marker, but not spreadsheet errors (`#N/A`, `#DIV/0!`) or names such as `#1`. */
const COMMENT = /^\s*(?:#(?!N\/A|[A-Z/0]+[!?]|\d)|%|\/\/)[#%/]*/;
/** A quoted cell, or a tuple as NetworkX writes it. */
const ENCLOSED = /(?<![\p{L}\d])"[^"]*(?:""[^"]*)*"|\([^()]*\)/gu;
/** A placeholder that hides quoted cells and tuples while a line is split. */
const MASK = '\u{E000}';
/** The number of lines sampled to rule out delimiters. The remaining candidates are tried on the whole file. */
const SAMPLE_LINES = 200;
const LINES_MAX = 4_100_000;

/** Returns one table for each plausible delimiter, most likely first. */
export function tablesIn(text: string, layout: FileLayout): readonly Table[] {
  const rows = arrayRows(text);
  if (rows !== undefined) return [{ ...layout, delimiter: 'comma', rows, comments: [] }];
  const lines = linesIn(text);
  const delimiters = layout.delimiter === undefined ? delimitersOf(lines) : [layout.delimiter];
  return delimiters.map((delimiter) => splitLines(lines, { ...layout, delimiter }));
}

/** Splits text into content lines and comments, skipping blank lines. A quoted cell can span several lines. */
export function linesIn(text: string, commentMarker: RegExp = COMMENT): Lines {
  const all = text.split('\n', LINES_MAX + 1);
  if (all.length > LINES_MAX) throw new DataFileError(`The file has over ${LINES_MAX} lines.`);
  const content: Line[] = [];
  const comments: Line[] = [];
  for (let index = 0; index < all.length; index++) {
    const line = index + 1;
    let own = all[index] ?? '';
    if (own.trim() === '' || (index === 0 && /^"?sep=."?$/.test(own))) continue;
    if (commentMarker.test(own)) {
      comments.push({ line, text: own.replace(commentMarker, '') });
      continue;
    }
    if (own.includes('"') && /(?:^|[,;\t]) *"/.test(own.replaceAll(ENCLOSED, MASK))) {
      do {
        if (++index === all.length)
          throw new DataFileError(`Line ${line} has an unclosed quotation mark.`);
        own += `\n${all[index]}`;
      } while ((all[index] ?? '').split('"').length % 2 === 1);
    }
    content.push({ line, text: withoutTrailer(own) });
  }
  return { content, comments };
}

/** Removes a trailing comment that follows a number. Also removes the semicolon at the end of a MATLAB row. */
function withoutTrailer(text: string): string {
  const bare = text.includes('# ') ? text.replace(/(?<=\d)\s+# [^"]*$/, '') : text;
  const isTerminated = bare.endsWith(';') && bare.indexOf(';') === bare.length - 1;
  return isTerminated && !isNumber(bare.slice(0, -1)) ? bare.slice(0, -1) : bare;
}

export function cellsIn(text: string, delimiter: Delimiter | RegExp): readonly string[] {
  const separator = typeof delimiter === 'string' ? SEPARATORS[delimiter] : delimiter;
  const whole = typeof separator === 'string' ? text : text.trim();
  if (!/["(]/.test(whole)) return whole.split(separator).map((cell) => cell.trim());
  const enclosed: string[] = [];
  const masked = whole.replaceAll(ENCLOSED, (match) => {
    enclosed.push(match);
    return MASK;
  });
  let next = 0;
  return masked.split(separator).map((part) => {
    const cell = part.trim().replaceAll(MASK, () => enclosed[next++] ?? '');
    const isQuoted = part.trim() === MASK && cell.startsWith('"');
    return isQuoted ? cell.slice(1, -1).replaceAll('""', '"').trim() : cell;
  });
}

export function splitLines(
  { content, comments }: Lines,
  layout: Omit<Table, 'rows' | 'comments'>,
): Table {
  const split = ({ line, text }: Line): Row => ({
    line,
    text,
    cells: cellsIn(text, layout.delimiter),
  });
  // Drop empty rows, but keep `""`, which is how pandas writes a missing value in a single column.
  const filled = content
    .map(split)
    .filter(({ cells, text }) => filledWidth(cells) > 0 || text === '""');
  const isTerminated = filled.every(({ cells }) => cells.at(-1) === '');
  const rows = isTerminated
    ? filled.map((row) => ({ ...row, cells: row.cells.slice(0, -1) }))
    : filled;
  const first = rows.findIndex(hasNumbers);
  const header = rows[first - 1];
  const isOnlyHeader = rows[first - 2]?.cells.length !== rows[first]?.cells.length;
  if (header !== undefined && isOnlyHeader && lacksCorner(header, rows.slice(first), layout))
    rows[first - 1] = { ...header, cells: ['', ...header.cells] };
  return { ...layout, rows, comments: comments.map(split) };
}

/** Common names for a table's first column. */
export const CORNER =
  /^(?:time(?:stamp)?|date(?:time)?|day|year|id|sensor|station|node|name|index)?$/i;

/** Whether the header has no cell above the row labels, which is how R and pandas write tables. */
function lacksCorner({ cells }: Row, body: readonly Row[], layout: FileLayout): boolean {
  if (cells.length !== usualWidth(body) - 1) return false;
  if (layout.rowLabels !== undefined) return layout.rowLabels;
  const labels = body.map((row) => row.cells[0] ?? '');
  if (
    body.every(
      ({ text }, i) => text.trimStart().startsWith(`"${labels[i]}"`) && !labels[i]?.includes(','),
    )
  )
    return true;
  // Unless the delimiter is whitespace, the extra cell could just as easily be half of a number with a decimal comma.
  if (!isSpaced(layout) || CORNER.test(cells[0] ?? '')) return false;
  return cells.length > 1 || countsUp(labels) || !labels.some(isNumber);
}

export function isSpaced({ delimiter }: FileLayout): boolean {
  return delimiter === 'space' || delimiter === 'aligned';
}

/** Returns the plausible delimiters for these lines, most likely first. */
export function delimitersOf({ content }: Lines): readonly Delimiter[] {
  const head = { content: content.slice(0, SAMPLE_LINES), comments: [] };
  const start = head.content.findIndex(({ text }) => /(?:^|[\s,;"])[-+.]?\d/.test(text));
  // Trim padding from each line, unless the line is a lone number, where whitespace may indicate an empty column.
  const sample = head.content
    .slice(Math.max(0, start))
    .map(({ text }) => (isNumber(text.trim()) ? text : text.trim()));
  const most = (holds: (text: string) => boolean): boolean =>
    2 * sample.filter(holds).length >= sample.length;
  const found = (['tab', 'semicolon', 'comma', 'space', 'aligned'] as const).filter((delimiter) =>
    most((text) => cellsIn(text, delimiter).length > 1),
  );
  const [first] = found;
  if (first === undefined) return ['none'];
  const titled = found.filter((delimiter) => hasHeader(splitLines(head, { delimiter })));
  const single =
    content.length > 1 && most((text) => isNumber(text.trim())) ? ['none' as const] : [];
  if (first === 'tab' || first === 'semicolon') {
    const isInFirstLine = cellsIn(content[0]?.text ?? '', first).length > 1;
    return isInFirstLine || titled.includes(first) || !titled.includes('comma')
      ? [first]
      : [first, 'comma'];
  }
  const isSpacedNumbers = (least: number, from: number): boolean =>
    most((text) => {
      const cells = cellsIn(text, 'space').slice(from);
      return cells.length >= least && cells.every(isNumber);
    });
  const hasPlainCommas = sample.some((text) =>
    /(?<!\d),|,(?!\d)/.test(text.replaceAll(ENCLOSED, MASK)),
  );
  // A line such as `Room 1,21` looks like a label and one number, but could also be two comma-separated cells.
  const hasCommas =
    first === 'comma' && (hasPlainCommas || !(isSpacedNumbers(2, 0) || isSpacedNumbers(2, 1)));
  if (hasCommas && (hasPlainCommas || titled.includes('comma'))) return ['comma'];
  // All commas are between digits, so they may be part of the numbers.
  const fitting = titled.filter((each) => each !== 'comma');
  const open = found.filter((each) => each === 'space' || (each === 'comma' && hasCommas));
  return [...(fitting.length > 0 ? fitting : open), ...single];
}

/** Whether a line above the first numbers has one cell for each column. */
export function hasHeader({ rows, comments, delimiter }: Table): boolean {
  const index = rows.findIndex(hasNumbers);
  const first = rows[index];
  if (first === undefined) return false;
  const comment = comments.findLast(({ line }) => line < first.line);
  // Ignore a comment that looks like prose, because it could split into the right number of cells by coincidence.
  const isProse = (delimiter === 'none' ? /\S \S/ : /[,;] /).test(comment?.text ?? '');
  const above = index > 0 || isProse || comment === undefined ? rows.slice(0, index) : [comment];
  const width = usualWidth(rows.slice(index));
  return above.some(({ cells, text }) => cells.length === width && !/\d,\d/.test(text));
}

function hasNumbers({ cells }: Row): boolean {
  return cells.some(isNumber);
}

/** The number of cells, not counting empty ones at the end. */
export function filledWidth(cells: readonly string[]): number {
  return cells.findLastIndex((cell) => cell !== '') + 1;
}

/** The most common number of cells in a row. In a tie, the earlier row wins. */
export function usualWidth(rows: readonly Pick<Row, 'cells'>[]): number {
  const counts = new Map<number, number>();
  for (const { cells } of rows) counts.set(cells.length, (counts.get(cells.length) ?? 0) + 1);
  return [...counts].reduce((best, each) => (each[1] > best[1] ? each : best), [0, 0])[0];
}

export function unevenRow({ line, cells }: Row, width: number): DataFileError {
  const own = cells.length === 1 ? '1 cell' : `${cells.length} cells`;
  return new DataFileError(`Line ${line} has ${own}, but the other rows have ${width}.`);
}

/** The start of an array of numbers in JSON, NumPy, or MATLAB, such as `[[`, `array([[`, or `W = [`. */
const ARRAY_START = /^\s*(?:\w+\s*=\s*)?(?:[\w.]+\()?(?=\[[\s[]*[-+.\d])/;

export function isArrayText(text: string): boolean {
  return ARRAY_START.test(text) && /^\]\)?;?$/.test(text.slice(text.lastIndexOf(']')).trim());
}

/** Parses an array of numbers into rows, treating a flat list as one column. Returns undefined for other text. */
export function arrayRows(text: string): readonly Row[] | undefined {
  if (!isArrayText(text)) return undefined;
  const [start, end] = [text.indexOf('[') + 1, text.lastIndexOf(']')];
  const inner = text.slice(start, end);
  const isNested = inner.includes('[');
  const row = isNested
    ? /\[[^[\]]*\]|[^\s,]+/g
    : inner.includes(';') || /^\s*\w+\s*=\s*\[[^,]*\d +[-\d.][^,]*\n/.test(text)
      ? /[^;\s][^;\n]*/g
      : /[^\s,]+|,(?=\s*,)/g;
  let [line, counted] = [1, 0];
  return Array.from(inner.matchAll(row), ({ 0: match, index }): Row => {
    for (; counted < start + index; counted++) if (text[counted] === '\n') line++;
    return {
      line,
      text: match,
      cells: cellsIn(match.replace(/^\[|,?\s*\]?$/g, ''), /\s*,\s*|\s+/),
    };
  });
}
