/** Converts a matrix to a graph, and distinguishes matrices from edge lists that happen to have the same shape. */
import { isMatrixEntry, type Matrix } from '../tables/matrix.ts';
import { countsUp, isMissingValue, isWholeNumber, roughValue } from '../tables/numbers.ts';
import { DataFileError } from '../tables/readings.ts';
import { usualWidth, type Row } from '../tables/rows.ts';
import { GraphBuilder, type GraphOptions, type NamedGraph } from './named-graph.ts';

/** Whether the data can only be a matrix. Being square isn't enough, since three weighted edges also form a square. */
export function isClearlyMatrix(matrix: Matrix): boolean {
  const { entries, hasMatchingTitles, titles } = matrix;
  const values = entries.map((row) => row.map(roughValue));
  const n = values.length;
  if (hasMatchingTitles) return n > 1 && !mayBeNumberedEdges(matrix);
  if (values.every((row) => row.every((value) => value === 0 || value === 1)))
    return n > 2 || titles === undefined;
  const isSymmetric = values.every((row, i) => row.every((value, j) => value === values[j]?.[i]));
  return isHollow(matrix) && (n > 3 || isSymmetric || titles !== undefined);
}

/** R and pandas number both rows and columns by default, so a small square table of edges has matching names too. */
function mayBeNumberedEdges({ entries, titles = [] }: Matrix): boolean {
  return (
    entries.length <= 4 &&
    countsUp(titles.map((title) => title.replace(/^[VX]/, ''))) &&
    entries.every(
      ([from = '', to = '']) => isWholeNumber(from) && isWholeNumber(to) && from !== to,
    ) &&
    entries.some((row, i) => roughValue(row[i]) !== 0) &&
    entries.flat().some((cell) => roughValue(cell) > 1)
  );
}

/** Whether the matrix is at least 3 by 3 and its diagonal is all zeros. */
export function isHollow({ entries }: Matrix): boolean {
  return entries.length > 2 && entries.every((row, i) => roughValue(row[i]) === 0);
}

/** Whether the rows look too much like a matrix to be read safely as edges. The matrix may be malformed. */
export function resemblesMatrix(rows: readonly Row[]): boolean {
  if (isLabeledTwice(rows) || isSquareOfTwoWords(rows)) return true;
  const body = rows.filter(({ cells }) => cells.slice(1).some(isMatrixEntry));
  const width = usualWidth(body);
  const entries = body.flatMap(({ cells }) => cells.slice(1));
  if (width < 3 || body.length < 2) return false;
  // Several cells aren't valid entries, but this could still be a matrix with an extra column of text. If so, every
  // row contains a 0, because the diagonal is all zeros.
  if (entries.filter((cell) => !isEntry(cell)).length > 1)
    return (
      body.length > 2 &&
      [1, 2].includes(width - body.length) &&
      body.every(
        ({ cells }) =>
          cells.some((cell) => roughValue(cell) === 0) &&
          cells.filter(isEntry).length >= body.length,
      )
    );
  const isSquarish = Math.abs(body.length - width) <= 1;
  // Look for the diagonal at several offsets, because a header or row labels (of one or two words) shift it.
  const hasZeroDiagonal = (width > 4 ? [-1, 0, 1, 2] : [-1, 0, 1]).some((shift) => {
    const zeros = body.filter(({ cells }, i) => isZero(cells[i + shift]));
    return zeros.length >= Math.max(isSquarish ? 2 : 3, Math.min(body.length, width) - 1);
  });
  return (
    (isSquarish && width > 3 && entries.filter(isZero).length >= body.length - 2) ||
    (body.length <= width + 1 && hasZeroDiagonal) ||
    (body.length > 2 && entries.every((cell) => isZero(cell) || roughValue(cell) === 1)) ||
    body.some(({ cells }) => cells.slice(0, 2).some(isUnlikelyName))
  );
}

/** Converts a matrix to a graph. A nonzero entry in row i and column j is an edge from node i to node j. */
export function graphOfMatrix(
  { titles, entries }: Pick<Matrix, 'titles' | 'entries'>,
  { directed, reversed, format }: GraphOptions,
): NamedGraph {
  const graph = new GraphBuilder();
  const names = titles ?? entries.map((_, i) => `${i + 1}`);
  const values = entries.map((row) => row.map(roughValue));
  const links = values.flatMap((row, i) => row.filter((_, j) => i !== j));
  const negative = links.find((value) => value < 0);
  if (format === undefined && negative !== undefined && !links.includes(0))
    throw new DataFileError(
      `The matrix has no zeros, so the entry ${negative} might mean "no link". Use 0 for missing links, or set {file: ..., format: matrix} to treat every entry as an edge.`,
    );
  for (const name of names) graph.node(name);
  for (const [from, row] of values.entries()) {
    for (const [to, value] of row.entries()) {
      if (value === 0 || from === to) continue;
      if (directed === undefined && values[to]?.[from] === 0) {
        throw new DataFileError(
          `The matrix has an entry from ${names[from]} to ${names[to]}, but not in the other direction. If each row lists a node's outgoing edges, set {file: ..., directed: true}. If it lists incoming edges, set reversed: true. To make every edge two-way, set directed: false.`,
        );
      }
      graph.edge(names[from] ?? '', names[to] ?? '', directed === true);
    }
  }
  if (directed === true)
    graph.remark(
      reversed === true
        ? "each row lists a node's incoming edges"
        : "each row lists a node's outgoing edges (for incoming edges, set reversed: true)",
    );
  if (values.some((row) => row.some((value) => value !== 0 && value !== 1)))
    graph.remark('weights ignored (to use them, set agreement.weights)');
  return graph.finish();
}

/** Whether the row labels repeat the names in the header, and the header has no cell for the label column. */
function isLabeledTwice([header, ...body]: readonly Row[]): boolean {
  const titles = new Set(header?.cells.filter((cell) => !isEntry(cell)));
  return (
    body.length > 1 &&
    titles.size > 2 &&
    usualWidth(body) === titles.size + 1 &&
    body.every(
      ({ cells: [label = '', ...others] }) =>
        titles.has(label) && !others.some((cell) => titles.has(cell)),
    )
  );
}

/** Whether the rows form a square with at most two distinct values, such as T and F. */
function isSquareOfTwoWords(rows: readonly Row[]): boolean {
  const isSquare = rows.length > 2 && rows.every(({ cells }) => cells.length === rows.length);
  return isSquare && new Set(rows.flatMap(({ cells }) => cells)).size <= 2;
}

function isEntry(cell: string): boolean {
  return isMatrixEntry(cell) || isMissingValue(cell) || /^inf/i.test(cell);
}

function isZero(cell = 'absent'): boolean {
  return roughValue(cell) === 0 || isMissingValue(cell);
}

function isUnlikelyName(cell: string): boolean {
  return /^inf(?:inity)?$/i.test(cell) || roughValue(cell) < 0 || roughValue(cell) % 1 > 0;
}
