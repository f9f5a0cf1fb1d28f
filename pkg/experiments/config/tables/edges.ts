/** Reads the edges of a graph out of a table, as people and collections of networks save them. */
import { cellText, readTableText, type TableError } from './table.ts';
import { EDGES_MAX } from '../sections/topology.ts';

/** The edges as `topology` names them, and how many nodes they need. */
export type Edges = { readonly edges: readonly string[]; readonly nodes: number } | TableError;

interface EdgeLine {
  readonly line: number;
  readonly ends: readonly [from: string, to: string];
}

const COMMENT = /^\s*[#%]/;
const NODE = /^n[1-9]\d*$/;
const NUMBER = /^\d+$/;
const DIVIDER = /\s*(?:[,;\t]|<?-*>|--)\s*/;
const TWO_NODES = /^n?\d+ +n?\d+\b/;

/** The attributes that NetworkX writes, or a last semicolon. */
const AFTER_ENDS = /\s\{.*|;\s*$/;

/** NumPy writes 12 as 1.200e+01, and pandas as 12.0. */
const DECIMAL = /^\d+\.(?:0+|\d+e\+\d+)$/;

/**
 * Two columns with the ends of each edge; further ones, such as weights, mean nothing here. The ends are node ids, or
 * numbers: from 1 for n1, or from 0 if there is a 0. Other names become n1, n2, ... in the order in which they come.
 * @param directed Edges go one way.
 */
export function readEdges(file: string, directed: boolean): Edges {
  const lines = linesOf(file);
  if ('message' in lines) return lines;
  const [first, ...others] = lines;
  if (first === undefined) return { message: 'has no edges: it needs two columns of nodes' };
  const edges = isTitle(first, others) ? others : lines;
  if (edges.length > EDGES_MAX) {
    return { message: `has ${edges.length} edges; ${EDGES_MAX} are the most` };
  }
  const lone = edges.find(({ ends: [, to] }) => to === '');
  if (lone !== undefined) {
    return {
      message: `line ${lone.line} has ${cellText(lone.ends[0])} alone; an edge has two ends`,
    };
  }
  const numberOf = numbering(edges.flatMap(({ ends }) => ends));
  const arrow = directed ? '>' : '<>';
  const numbers = edges.map(({ ends: [from, to] }) => [numberOf(from), numberOf(to)] as const);
  return {
    edges: numbers.map(([from, to]) => `n${from} ${arrow} n${to}`),
    nodes: numbers.reduce((most, ends) => Math.max(most, ...ends), 0),
  };
}

function linesOf(file: string): readonly EdgeLine[] | TableError {
  const text = readTableText(file);
  if (typeof text !== 'string') return text;
  const rows = text
    .split('\n')
    .map((content, i) => ({ line: i + 1, cells: COMMENT.test(content) ? [] : cellsOf(content) }))
    .filter(({ cells }) => cells.some((cell) => cell !== ''))
    // Matrix Market begins with the size of the matrix.
    .slice(text.startsWith('%%MatrixMarket') ? 1 : 0);
  // pandas and R number the rows in a column without a title.
  const first = rows[0]?.cells[0] === '' && rows[0].cells.length > 2 ? 1 : 0;
  return rows.map(({ line, cells }) => ({
    line,
    ends: [cells[first] ?? '', cells[first + 1] ?? ''],
  }));
}

/** Spaces separate cells only if nothing else does, because names may contain them. */
function cellsOf(content: string): readonly string[] {
  const line = content
    .replaceAll(/"([^"]*)"/g, (_, name: string) => name.trim().replaceAll(/[\s,;]/g, '_'))
    .replace(AFTER_ENDS, '')
    .trim();
  return line
    .split(DIVIDER.test(line) && !TWO_NODES.test(line) ? DIVIDER : /[\s,;]+/)
    .map((cell) => cell.replaceAll(/\s/g, '_'))
    .map((cell) => (DECIMAL.test(cell) ? String(Number(cell)) : cell));
}

/** Whether the first line holds titles such as `source, target`: names that occur in no edge. */
function isTitle({ ends }: EdgeLine, others: readonly EdgeLine[]): boolean {
  if (others.length === 0 || ends.some((end) => NUMBER.test(end) || NODE.test(end))) return false;
  return !others.some((other) => other.ends.some((end) => ends.includes(end)));
}

function numbering(names: readonly string[]): (name: string) => number {
  if (names.every((name) => NODE.test(name))) return (name) => Number(name.slice(1));
  if (names.every((name) => NUMBER.test(name))) {
    const first = names.some((name) => Number(name) === 0) ? 1 : 0;
    return (name) => Number(name) + first;
  }
  const places = new Map([...new Set(names)].map((name, i) => [name, i + 1]));
  return (name) => places.get(name) ?? 0;
}
