/** Takes the two endpoints from each row of an edge list, and rejects rows whose endpoints are missing or in doubt. */
import { isMissingValue, isNumber } from '../tables/numbers.ts';
import { AmbiguousFileError, DataFileError, cellText } from '../tables/readings.ts';
import { cellsIn, isSpaced, type Row, type Table } from '../tables/rows.ts';
import { type EdgeList } from './edge-header.ts';
import { rejectRows } from './named-graph.ts';

/** Whether the first column holds row labels, which R and pandas write under an empty name. */
export function hasLabels({ rowLabels, rows: [first] }: Table): boolean {
  return rowLabels ?? (first?.cells[0] === '' && first.cells.length > 2);
}

/** Throws if a column may say which rows are edges, or if splitting on spaces may have split a node's name. */
export function requirePlainEdges(list: EdgeList, table: Table): void {
  const { header, rows, ends = [0, 1] } = list;
  const asEdges = `{file: ..., format: ${header === undefined ? 'edges' : 'titled-edges'}}`;
  const isFlag = (_: string, i: number): boolean =>
    !ends.includes(i) && header?.cells[i] !== '' && isYesOrNo(rows, i);
  const flag = rows[0]?.cells.findIndex(isFlag) ?? -1;
  if (flag >= 0)
    throw new AmbiguousFileError(
      `Column ${header?.cells[flag] ?? flag + 1} has only 0 and 1. If 0 means no edge, remove those rows. If every row is an edge, set ${asEdges}.`,
    );
  const split = isSpaced(table) ? findSplitName(list, table) : undefined;
  if (split === undefined) return;
  const fix =
    table.delimiter === 'space' && /\S {2,}\S/.test(split.text)
      ? 'set {file: ..., delimiter: aligned}'
      : 'put it in quotes';
  throw new AmbiguousFileError(
    `Line ${split.line} has ${cellText(split.text.trim())}. If a node's name contains a space, ${fix}. If not, set ${asEdges}.`,
  );
}

function isYesOrNo(rows: readonly Row[], place: number): boolean {
  const values = new Set(rows.map(({ cells }) => cells[place] ?? ''));
  return (
    rows.length > 2 &&
    values.size === 2 &&
    /^(?:0\.?0*,1\.?0*|false,true)$/i.test([...values].toSorted().join())
  );
}

/** Finds a row in which a space may be part of a name, which would move the endpoints to other cells. */
function findSplitName(
  { header, rows, ends: [from, to] = [0, 1] }: EdgeList,
  table: Table,
): Row | undefined {
  const width =
    header?.cells.length ??
    rows.reduce((least, { cells }) => Math.min(least, cells.length), Infinity);
  const nodes = new Set(header ? [] : rows.flatMap(({ cells }) => [cells[from], cells[to]]));
  return rows.find(({ cells, text }) => {
    if (table.delimiter === 'aligned') return cells.length < width;
    if (
      header &&
      cells.length > width &&
      cellsIn(text, 'aligned').length <= width + 1 &&
      /\S {2,}\S/.test(text)
    )
      return true;
    const next = cells[Math.max(from, to) + 1] ?? '';
    const isWord = !isNumber(next) && !isMissingValue(next) && !text.includes('"');
    return isWord && (cells.length > width || nodes.has(next));
  });
}

/** Keeps only the two endpoints of each row. */
export function endsOf({ rows, ends = [0, 1] }: EdgeList): readonly Row[] {
  return rows.map((row) => ({ ...row, cells: ends.map((place) => row.cells[place] ?? '') }));
}

/** Turns a row of sources and a row of targets into one row for each edge. */
export function transposed(rows: readonly Row[]): readonly Row[] {
  const [sources, targets] = rows;
  if (sources === undefined || rows.length !== 2 || sources.cells.length !== targets?.cells.length)
    throw new DataFileError('The edge-index format needs exactly two rows of the same length.');
  return sources.cells.map((cell, i) => ({ ...sources, cells: [cell, targets.cells[i] ?? ''] }));
}

function isMarked(cell: string, { text }: Row): boolean {
  return isNumber(cell) || text.includes(`"${cell}"`);
}

/** Returns a test for a missing endpoint. `NA` can be a name, but not among numbers, or unquoted among quoted names. */
function missingEndTest(rows: readonly Row[]): (cell: string, row: Row) => boolean {
  const areMarked = rows.every((row) =>
    row.cells.every((cell) => isMarked(cell, row) || isMissingValue(cell)),
  );
  return (cell, row) => cell === '' || (areMarked && !isMarked(cell, row));
}

/** Throws unless each row is a pair of node names. */
export function requireTwoEnds(rows: readonly Row[], mayListNeighbors: boolean): void {
  const isMissing = missingEndTest(rows);
  rejectRows(
    rows.filter((row) => row.cells.some((cell) => isMissing(cell, row))),
    (row) => `has only ${cellText(row.cells.find((cell) => !isMissing(cell, row)))}`,
    `An edge needs two nodes. Write one edge per line, as in "1 2" or "Lisbon,Madrid", and start any other line with "#".${mayListNeighbors ? " If each line lists a node's neighbors, set {file: ..., format: adjacency}." : ''}`,
  );
  rejectRows(
    rows.filter(({ cells }) => cells.some((cell) => /^[[{]|[\]}]$|^\d+(?:, ?\d+)+$/.test(cell))),
    ({ cells }) => `has "${cells.join(' ').slice(0, 40)}"`,
    'Write one edge per line, or list neighbors as in "a: b, c".',
  );
}
