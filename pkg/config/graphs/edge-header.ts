/** Finds the header of an edge list, and the two columns that hold the endpoints. */
import { count, shortList } from '../../core/wording.ts';
import { countsUp, isMissingValue, isNumber, isWholeNumber } from '../tables/numbers.ts';
import { AmbiguousFileError, DataFileError, cellText } from '../tables/readings.ts';
import { usualWidth, type Row, type Table } from '../tables/rows.ts';

export const SOURCE_TITLE =
  /^(?:(?:source|src|from|start|origin|sender|tail|parent)(?:[ _.-]\w+|node|vertex)?(?:[ _.-]?(?:id|name))?|:start_id|(?:node|vertex)[ _]?[1a])$/i;
export const TARGET_TITLE =
  /^(?:(?:target|dst|dest|destination|to|end|receiver|recipient|head|child)(?:[ _.-]\w+|node|vertex)?(?:[ _.-]?(?:id|name))?|:end_id|(?:node|vertex)[ _]?[2b])$/i;
/** Endpoint column names that could also be node names. */
const LETTERS = [
  ['u', 'v'],
  ['i', 'j'],
] as const;
/** The maximum number of heading lines before the data. */
export const HEADING_LINES = 5;

/** The rows below an edge list's header. */
export interface EdgeList {
  readonly header: Row | undefined;
  readonly rows: readonly Row[];
  /** The indexes of the endpoint columns, if the header or the user names them. */
  readonly ends?: readonly [from: number, to: number];
}

/** Finds the endpoint columns that the user chose, by name or by position starting at 1. */
export function withChosenEnds(
  table: Table,
  columns: readonly (string | number)[],
  hasHeader: boolean | undefined,
): EdgeList {
  const { rows, comments } = table;
  const names = columns.filter((column) => typeof column === 'string');
  const above = comments.filter(({ line }) => line < (rows[0]?.line ?? 0));
  const header = [...rows.slice(0, HEADING_LINES), ...above.toReversed()].find(({ cells }) =>
    names.every((name) => cells.includes(name)),
  );
  if (header === undefined)
    throw new DataFileError(
      `No header has the columns ${names.map(cellText).join(' and ')}. The first row is ${shortList(rows[0]?.cells ?? [], 12)}.`,
    );
  const [from = 0, to = 0] = columns.map((column) =>
    typeof column === 'string' ? header.cells.indexOf(column) : column - 1,
  );
  const width = usualWidth(rows);
  if (from === to || Math.max(from, to) >= width)
    throw new DataFileError(
      `The file has ${count(width, 'column')}. Set endpoints to two of them, counting from 1.`,
    );
  const below = rows.filter(({ line }) => line > header.line);
  const endsFirst = (row: Row): Row => ({
    ...row,
    cells: [
      row.cells[from] ?? '',
      row.cells[to] ?? '',
      ...row.cells.filter((_, i) => i > Math.max(from, to)),
    ],
  });
  const isTitled =
    names.length > 0 ||
    (hasHeader ??
      (header.cells[0] === '' ||
        withNamedEnds(table)?.header === header ||
        isHeader(endsFirst(header), below.map(endsFirst))));
  return isTitled
    ? { header, rows: below, ends: [from, to] }
    : { header: undefined, rows, ends: [from, to] };
}

/** Finds a header that names the endpoints, such as `Source,Target`. It can be in a comment. */
export function withNamedEnds({ rows, comments }: Table): EdgeList | undefined {
  const [first] = rows;
  const comment = comments.findLast(
    ({ line, cells }) => line < (first?.line ?? 0) && cells.length === first?.cells.length,
  );
  for (const header of [...rows.slice(0, HEADING_LINES), ...(comment ? [comment] : [])]) {
    const letters = LETTERS.find((pair) => pair.every((letter) => header.cells.includes(letter)));
    const [from = -1, to = -1] =
      letters?.map((letter) => header.cells.indexOf(letter)) ??
      [SOURCE_TITLE, TARGET_TITLE].map((pattern) =>
        header.cells.findIndex((cell) => pattern.test(cell)),
      );
    // After the first line, accept a header only if its words can't be mistaken for node names.
    if (
      header.line > (first?.line ?? 0) &&
      (letters !== undefined || /\d|[ _][ab]$/i.test(header.cells[from] ?? ''))
    )
      continue;
    if (from < 0 || to < 0 || header.cells.some((cell) => /^(?:node|vertex)[ _]?[3c]$/i.test(cell)))
      continue;
    // Skip copies of the header, which appear when files are concatenated.
    const below = rows.filter(
      ({ line, cells }) =>
        line > header.line &&
        !(SOURCE_TITLE.test(cells[from] ?? '') && TARGET_TITLE.test(cells[to] ?? '')),
    );
    // A row isn't a header if its words also appear as nodes in the edges below, as `start` does in `start,a`.
    const words = new Set([header.cells[from], header.cells[to]]);
    const isNode = (cell = ''): boolean =>
      words.has(cell) ||
      (/^(?:node|vertex)/i.test(cell) && SOURCE_TITLE.test(`${cell.replace(/\d+$/, '')}1`));
    if (!below.some(({ cells }) => isNode(cells[from]) || isNode(cells[to])))
      return { header, rows: below, ends: [from, to] };
  }
  return undefined;
}

/**
 * Whether the first row is a header, even though it doesn't name the endpoints.
 * @throws {AmbiguousFileError} if the row doesn't look like the others, but could still be an edge.
 */
export function isHeader({ line, cells, text }: Row, rest: readonly Row[]): boolean {
  if (rest.length === 0) return false;
  const [a = '', b = ''] = cells;
  const nodes = new Set(rest.flatMap((row) => row.cells.slice(0, 2)));
  const isConnected = nodes.has(a) || nodes.has(b);
  const columnHas = (place: number, holds: (cell: string) => boolean): boolean => {
    const values = valuesIn(place, rest);
    return values.length > 0 && values.every(holds);
  };
  const isNameAboveNumbers = (cell: string, place: number): boolean =>
    !isMissingValue(cell) && !isNumbered(cell) && columnHas(place, isNumbered);
  // A word above an endpoint column of numbers could also be a hub, as in `hub 1`.
  if (cells.some((cell, i) => (i > 1 || !isConnected) && isNameAboveNumbers(cell, i))) return true;
  if (b === '') return false;
  // By default, pandas numbers the columns from 0. It never writes those numbers as decimals.
  const isCounted = a === '0' && !/\d\.\d/.test(text) && cells.length > 1 && countsUp(cells);
  if (isCounted && cells.some((_, i) => columnHas(i, (cell) => !isNumber(cell)))) return true;
  const shapes = new Set([...nodes].map(shapeOf));
  const isAlike = shapes.has(shapeOf(a)) || shapes.has(shapeOf(b));
  // Names such as `V1,V2` or `Station A,Station B` are a header, unless the nodes have such names too.
  if (!isAlike && !isNumber(a) && shapeOf(a) === shapeOf(b) && /(?:1|[ _.-]a|\BA)$|\WA$/.test(a))
    return true;
  // Such a header is also a plausible edge, or the first line of an adjacency list.
  const fitsColumns =
    (cells.length < 4 || areDistinct([a, ...valuesIn(0, rest)])) &&
    !cells.some((_, i) => i > 1 && isUnlikeInteger(i, rest));
  const isEdge = isCounted
    ? (isConnected || nodes.has('2')) && fitsColumns
    : isAlike || cells.slice(2).some(isNumber);
  if (isEdge) return false;
  throw new AmbiguousFileError(
    `Line ${line} could be a header or an edge from ${cellText(a)} to ${cellText(b)}. Set {file: ..., header: true} for a header, or header: false for an edge.`,
  );
}

/** Whether most of a column's values aren't integers. */
function isUnlikeInteger(place: number, rows: readonly Row[]): boolean {
  const values = valuesIn(place, rows);
  return 2 * values.filter(isWholeNumber).length < values.length;
}

function valuesIn(place: number, rows: readonly Row[]): readonly string[] {
  return rows.map(({ cells }) => cells[place] ?? '').filter((cell) => !isMissingValue(cell));
}

function isNumbered(cell: string): boolean {
  return isNumber(cell) || /^n\d+$/.test(cell);
}

/** Removes the counter from a name, so that `host1` and `host27` have the same shape, as do `Rack A` and `Rack B`. */
function shapeOf(name: string): string {
  return name.replaceAll(/\d+|(?<=[ _.-])[A-Za-z]$|(?<=[a-z])[A-Z]$/g, '#');
}

/** Returns the index of the first of two neighboring columns that could be the endpoints instead of the first two. */
export function otherEndpointColumns(rows: readonly Row[]): number | undefined {
  const [first = [], second = [], third = [], fourth = []] = [0, 1, 2, 3].map((place) =>
    rows.map(({ cells }) => cells[place] ?? ''),
  );
  if (rows.length < 2) return undefined;
  const isJoined = overlaps(first, second) && first.every((cell, i) => cell !== second[i]);
  // A table that has its own ID column gets a second one when it's saved with row numbers.
  if (areDistinct(first) && areIds(second) && couldBeEnds(third, fourth) && overlaps(third, fourth))
    return 2;
  if (!couldBeEnds(second, third)) return undefined;
  // Row numbers can overlap with node numbers by coincidence.
  const areLabels = isJoined
    ? areIds(first) && overlaps(second, third)
    : areDistinct(first) || overlaps(second, third);
  return areLabels ? 1 : undefined;
}

function areIds(cells: readonly string[]): boolean {
  return cells.every(isWholeNumber) && areDistinct(cells);
}

function areDistinct(cells: readonly string[]): boolean {
  return new Set(cells).size === cells.length;
}

/** Whether two columns hold the same kind of node, with no self-loops. */
function couldBeEnds(from: readonly string[], to: readonly string[]): boolean {
  const areAlike = [isWholeNumber, isName].some((is) => from.every(is) && to.every(is));
  return areAlike && from.every((cell, i) => cell !== to[i]);
}

export function isName(cell: string): boolean {
  return !isNumber(cell) && !/^(?:true|false|na|nan|)$/i.test(cell);
}

function overlaps(left: readonly string[], right: readonly string[]): boolean {
  const values = new Set(left);
  return right.some((cell) => values.has(cell));
}
