/**
 * Decides what to do when an edge list could be read in another way. We take the usual reading and warn about its
 * rival, and we stop only if the usual reading looks broken.
 */
import { getOrInsert } from '../../core/maps.ts';
import { shortList } from '../../core/wording.ts';
import { isNumber, isWholeNumber } from '../tables/numbers.ts';
import { AmbiguousFileError, DataFileError } from '../tables/readings.ts';
import type { Table, Row } from '../tables/rows.ts';
import { hasLabels } from './edge-ends.ts';
import { type EdgeList, otherEndpointColumns } from './edge-header.ts';
import { type NamedGraph, componentCount } from './named-graph.ts';

type Pair = readonly [from: string, to: string];

/**
 * Returns a warning if the endpoints could be in other columns.
 * @throws {AmbiguousFileError} if the usual columns look broken.
 */
export function rivalColumnsWarning(list: EdgeList, table: Table): string | undefined {
  const place = table.rowLabels === false ? undefined : otherEndpointColumns(list);
  if (place === undefined) return undefined;
  const [from, to] = list.ends ?? [0, 1];
  const pairsIn = (a: number, b: number): readonly Pair[] =>
    list.rows.map(({ cells }) => [cells[a] ?? '', cells[b] ?? '']);
  // Positions count the column of row labels, which may have been removed from the list.
  const first = 1 + Number(list.ends === undefined && hasLabels(table));
  const usual = `endpoints: [${first + from}, ${first + to}]`;
  const rival = `endpoints: [${first + place}, ${first + place + 1}]`;
  if (!looksBroken(pairsIn(from, to), pairsIn(place, place + 1)))
    return `The endpoints were read from columns ${first + from} and ${first + to}. Set {file: ..., ${usual}} to confirm that, or ${rival} to use those columns instead.`;
  const { cells = [] } = list.header ?? list.rows[0] ?? {};
  throw new AmbiguousFileError(
    `Can't tell which columns (${shortList(cells, 6)}) hold the edge endpoints. Choose two by name or position, such as {file: ..., ${usual}} or ${rival}.`,
  );
}

/** Whether each row is an edge and its weight, and the edges form a connected graph without self-loops. */
export function isWeightedGraph(rows: readonly Row[]): boolean {
  return (
    rows.every(({ cells }) => cells.length === 3 && cells[0] !== cells[1] && isNumber(cells[2])) &&
    componentsOf(rows.map(({ cells: [from = '', to = ''] }) => [from, to])) === 1
  );
}

/** Whether the usual edges look like the result of reading a column of IDs or times as nodes. */
function looksBroken(usual: readonly Pair[], rival: readonly Pair[]): boolean {
  const hasLoops = usual.some(([from, to]) => from === to);
  if (hasLoops && new Set(usual.map(([from]) => from)).size === usual.length) return true;
  const components = componentsOf(usual);
  if (components <= componentsOf(rival)) return false;
  if (components === usual.length && components > 2) return true;
  // A graph can really be disconnected, and its weights can join the parts by chance, so we need more evidence.
  return hasPaths(rival) && (!hasPaths(usual) || new Set(rival.flat()).size < rival.length);
}

function componentsOf(pairs: readonly Pair[]): number {
  const places = new Map<string, number>();
  const placeOf = (name: string): number => getOrInsert(places, name, () => places.size);
  const edges = pairs.map(([from, to]) => ({ from: placeOf(from), to: placeOf(to) }));
  return componentCount(places.size, edges);
}

/** Whether some edge starts where another one ends. */
function hasPaths(pairs: readonly (readonly [unknown, unknown])[]): boolean {
  const sources = new Set(pairs.map(([from]) => from));
  return pairs.some(([, to]) => sources.has(to));
}

/**
 * Reads a file that has both commas and spaces. The commas separate the cells, unless the edges connect to each other
 * only when the commas are part of the names, as in `Porto,+Portugal Vigo,+Spain`.
 */
export function readAtCommasOrSpaces(
  atCommas: () => NamedGraph,
  atSpaces: () => NamedGraph,
): NamedGraph {
  const usual = attempt(atCommas);
  if (
    usual !== undefined &&
    (holdsTogether(usual) || componentCount(usual.names.length, usual.edges) === 1)
  )
    return usual;
  const rival = attempt(atSpaces);
  if (rival === undefined || !holdsTogether(rival)) return usual ?? atCommas();
  const warning =
    'Lines were split at spaces, because the edges fall apart if they are split at commas. To choose, set {file: ..., delimiter: space} or delimiter: comma.';
  return { ...rival, warnings: [warning, ...rival.warnings] };
}

function holdsTogether({ edges }: NamedGraph): boolean {
  return hasPaths(edges.map(({ from, to }) => [from, to]));
}

function attempt(read: () => NamedGraph): NamedGraph | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof DataFileError) return undefined;
    throw error;
  }
}

/** Returns a warning if the first row, which we read as an edge, could be a header. */
export function rivalHeaderWarning(
  { line, cells, text }: Row,
  rest: readonly Row[],
): string | undefined {
  if (cells.length < 3 || rest.length === 0) return undefined;
  const isFromPandas = cells.every((cell, i) => cell === `${i}`) && !text.includes('.');
  const isForeign = (name: string): boolean =>
    !/\d/.test(name) && !rest.some((row) => row.cells.includes(name));
  return isFromPandas || cells.slice(0, 2).every(isForeign)
    ? `Line ${line} was read as an edge. If it's a header, set {file: ..., header: true}. If not, set header: false.`
    : undefined;
}

/** Whether the cells after the second column could be more nodes. */
function mayHoldNeighbors(rows: readonly Row[]): boolean {
  const longer = rows.filter(({ cells }) => cells.length > 2);
  const isRagged = rows.some(({ cells }) => cells.length !== rows[0]?.cells.length);
  if (isRagged && longer.every(({ cells }) => cells.every(isWholeNumber))) return longer.length > 0;
  if (longer.length === 0 || new Set(rows.map(({ cells }) => cells[0])).size < rows.length)
    return false;
  const nodes = new Set(rows.flatMap(({ cells }) => cells.slice(0, 2)));
  const further = new Set(longer.flatMap(({ cells }) => cells.slice(2)));
  const isConstantWeight = further.size === 1 && longer.length === rows.length;
  return !isConstantWeight && [...further].every((cell) => nodes.has(cell));
}

/** Returns a warning if the rows that we read as edges look like lists of neighbors. */
export function rivalLayoutWarning({ rows }: EdgeList, { comments }: Table): string | undefined {
  if (mayHoldNeighbors(rows))
    return "Only the first two cells of each line were read. If each line lists a node's neighbors, set {file: ..., format: adjacency}, and add rowLabels: false if the lines don't start with their node. If not, set format: edges.";
  const isLgl =
    comments.length > 1 &&
    comments[0]?.line === 1 &&
    comments.every(({ text }) => /^ \S+$/.test(text)) &&
    rows.every(({ cells }) => cells.length === 2 && isNumber(cells[1]));
  return isLgl
    ? 'Lines that start with "#" were skipped as comments. If they name nodes, as in the LGL format, save the graph as an edge list. If not, set {file: ..., format: edges}.'
    : undefined;
}
