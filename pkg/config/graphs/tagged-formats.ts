/** Reads the formats whose lines start with a banner or a tag: Matrix Market, Pajek, and DIMACS. */
import {
  GraphBuilder,
  isWholeNumber,
  rejectRows,
  type GraphOptions,
  type NamedGraph,
} from './named-graph.ts';
import type { Row } from '../tables/rows.ts';
import { edgeTable } from './edge-rows.ts';
import { DataFileError } from '../tables/readings.ts';

export function readMatrixMarket(text: string, { directed = false }: GraphOptions): NamedGraph {
  const [banner = ''] = text.trimStart().toLowerCase().split('\n', 1);
  if (banner.includes('array')) {
    throw new DataFileError(`Dense Matrix Market files aren't supported. Use "coordinate" format.`);
  }
  const { rows, comments } = edgeTable(text);
  // Look for the size line in the comments too. Some files comment it out so that they can be read as edge lists.
  const hidden = comments.findLast(
    ({ cells }) => isSquareSize(cells) && Number(cells[2]) === rows.length,
  );
  const [size, entries] = hidden === undefined ? [rows[0], rows.slice(1)] : [hidden, rows];
  if (size === undefined || !isSquareSize(size.cells)) {
    throw new DataFileError(
      `Line ${size?.line ?? 2} must give the size of a square matrix, such as "34 34 78".`,
    );
  }
  const [n = 0, , announced] = size.cells.map(Number);
  if (entries.length !== announced) {
    throw new DataFileError(
      `Line ${size.line} declares ${announced} ${announced === 1 ? 'entry' : 'entries'}, but the file has ${entries.length}.`,
    );
  }
  requireNodeNumbers(entries, 0, n);
  const graph = new GraphBuilder();
  graph.numberedNodes(1, n);
  // A symmetric matrix stores only one triangle, so each entry represents both directions.
  const isGeneral = !/symmetric|hermitian/.test(banner);
  for (const {
    cells: [from = '', to = '', ...value],
  } of entries)
    if (value.length === 0 || value.some((part) => Number(part) !== 0))
      graph.edge(from, to, directed && isGeneral);
  return graph.finish();
}

function isSquareSize(cells: readonly string[]): boolean {
  return cells.length === 3 && cells.every(isWholeNumber) && cells[0] === cells[1];
}

/** Throws unless every row has node numbers from 1 to `n` in the two cells starting at index `place`. */
function requireNodeNumbers(rows: readonly Row[], place: number, n: number): void {
  const isNode = (cell = ''): boolean => /^[1-9]\d*$/.test(cell) && Number(cell) <= n;
  rejectRows(
    rows.filter(({ cells }) => !isNode(cells[place]) || !isNode(cells[place + 1])),
    ({ cells }) => `has "${cells.join(' ')}"`,
    `An edge needs two endpoints, each numbered from 1 to ${n}.`,
  );
}

export function readPajek(text: string, { directed }: GraphOptions): NamedGraph {
  const graph = new GraphBuilder();
  const labels = new Map<string, string>();
  let [section, n] = ['', 0];
  for (const { line, cells } of edgeTable(text.replaceAll('\t', ' ')).rows) {
    const [first = '', ...rest] = cells;
    if (first.startsWith('*')) {
      section = first.toLowerCase();
      if (section === '*matrix')
        throw new DataFileError(`*Matrix on line ${line} isn't supported. Use *Edges or *Arcs.`);
      if (section === '*vertices' && !isWholeNumber(rest[0] ?? ''))
        throw new DataFileError(`Line ${line} is missing the number of nodes.`);
      if (section === '*vertices') graph.numberedNodes(1, (n = Number(rest[0])));
    } else if (section === '*vertices') {
      labels.set(first, rest[0] ?? '');
    } else if (/^\*(?:edges|arcs)/.test(section)) {
      for (const to of section.endsWith('list') ? rest : [rest[0] ?? '']) {
        requireNodeNumbers([{ line, text: '', cells: [first, to] }], 0, n);
        graph.edge(first, to, directed ?? section.startsWith('*arcs'));
      }
    }
  }
  return graph.finish(labels);
}

export function readDimacs(text: string, { directed }: GraphOptions): NamedGraph {
  const { rows } = edgeTable(text.replaceAll(/^c\b.*/gm, ''));
  const [n = 0, announced = 0] =
    rows
      .find(({ cells }) => cells[0] === 'p')
      ?.cells.slice(2)
      .map(Number) ?? [];
  const edges = rows.filter(({ cells: [tag] }) => tag === 'e' || tag === 'a');
  // Accept exactly half the declared number of edges, because some files count both directions of each edge.
  if (edges.length < announced && 2 * edges.length !== announced) {
    throw new DataFileError(`The file declares ${announced} edges, but has only ${edges.length}.`);
  }
  requireNodeNumbers(edges, 1, n);
  const graph = new GraphBuilder();
  graph.numberedNodes(1, n);
  for (const {
    cells: [tag, from = '', to = ''],
  } of edges)
    graph.edge(from, to, directed ?? tag === 'a');
  return graph.finish();
}
