/**
 * Decides what to do when an edge list could be read in another way. If the usual reading is nearly always right, we
 * take it and warn about its rival. Otherwise, we ask.
 */
import { getOrInsert } from '../../core/maps.ts';
import { shortList } from '../../core/wording.ts';
import { isNumber, isWholeNumber } from '../tables/numbers.ts';
import { AmbiguousFileError } from '../tables/readings.ts';
import type { Table, Row } from '../tables/rows.ts';
import { hasLabels } from './edge-ends.ts';
import { type EdgeList, otherEndpointColumns, isName } from './edge-header.ts';
import { componentCount } from './named-graph.ts';

type Pair = readonly [from: string, to: string];

/**
 * Returns a warning if the endpoints could be in other columns.
 * @throws {AmbiguousFileError} if a header leaves a choice among columns of names, or the usual columns look broken.
 */
export function rivalColumnsWarning(list: EdgeList, table: Table): string | undefined {
  const { header, ends, rows } = list;
  const { cells: titles = [] } = header ?? rows[0] ?? {};
  const question = `Can't tell which columns (${shortList(titles, 8)}) hold the edge endpoints. Choose two by name or position`;
  const holdsNames = (_: string, i: number): boolean =>
    i > 1 && rows.every(({ cells }) => isName(cells[i] ?? ''));
  // Columns named `start` and `end` can hold times.
  const mayBeTimes = ends !== undefined && ends[0] > 1 && /^start/i.test(titles[ends[0]] ?? '');
  if (header !== undefined && (ends === undefined ? titles.some(holdsNames) : mayBeTimes))
    throw new AmbiguousFileError(`${question}, with {file: ..., endpoints: [FROM, TO]}.`);
  const place = ends || table.rowLabels === false ? undefined : otherEndpointColumns(rows);
  if (place === undefined) return undefined;
  const pairsAt = (i: number): readonly Pair[] =>
    rows.map(({ cells }) => [cells[i] ?? '', cells[i + 1] ?? '']);
  // Positions count the column of row labels, which may have been removed from the list.
  const first = 1 + Number(hasLabels(table));
  const [usual, ...others] = Array.from(
    { length: place + 1 },
    (_, i) => `endpoints: [${first + i}, ${first + i + 1}]`,
  );
  if (!looksBroken(pairsAt(0), pairsAt(place)))
    return `The endpoints were read from columns ${first} and ${first + 1}. Set {file: ..., ${usual}} to confirm that, or ${others.join(' or ')} to use those columns instead.`;
  // The usual columns look broken, so they come last.
  const [likeliest, ...rest] = [usual, ...others].toReversed();
  throw new AmbiguousFileError(
    `${question}, such as {file: ..., ${likeliest}} or ${rest.join(' or ')}.`,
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
function hasPaths(pairs: readonly Pair[]): boolean {
  const sources = new Set(pairs.map(([from]) => from));
  return pairs.some(([, to]) => sources.has(to));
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

/**
 * Returns a warning if the rows that we read as edges could be lists of neighbors.
 * @throws {AmbiguousFileError} if they probably aren't edges.
 */
export function rivalLayoutWarning({ rows }: EdgeList, { comments }: Table): string | undefined {
  const isLgl =
    comments.length > 1 &&
    comments[0]?.line === 1 &&
    comments.every(({ text }) => /^ \S+$/.test(text)) &&
    rows.every(({ cells }) => cells.length === 2 && isNumber(cells[1]));
  if (isLgl)
    throw new AmbiguousFileError(
      'If the lines that start with "#" name nodes, as in the LGL format, save the graph as an edge list. If they are comments, set {file: ..., format: edges}.',
    );
  const longer = rows.filter(({ cells }) => cells.length > 2);
  const nodes = new Set(rows.flatMap(({ cells }) => cells.slice(0, 2)));
  const further = new Set(longer.flatMap(({ cells }) => cells.slice(2)));
  const hasOwnRows = new Set(rows.map(({ cells }) => cells[0])).size === rows.length;
  const mayBeNodes = further.size > 0 && hasOwnRows && [...further].every((it) => nodes.has(it));
  // `format: edges` takes the first two columns, even if the first one holds row numbers.
  const asEdges =
    otherEndpointColumns(rows) === undefined
      ? 'format: edges'
      : "endpoints: [FROM, TO] to the positions of each edge's two nodes";
  const advice = `If each line lists a node's neighbors, set {file: ..., format: adjacency}, and add rowLabels: false if the lines don't start with their node. If not, set ${asEdges}.`;
  if (rows.every(({ cells }) => cells.length === rows[0]?.cells.length))
    return mayBeNodes && further.size > 1
      ? `Only the first two cells of each line were read. ${advice}`
      : undefined;
  if (mayBeNodes || (longer.length > 0 && longer.every(({ cells }) => cells.every(isWholeNumber))))
    throw new AmbiguousFileError(`Some lines have more than two cells. ${advice}`);
  return undefined;
}
