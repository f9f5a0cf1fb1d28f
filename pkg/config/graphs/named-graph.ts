/** A graph as it's described in a file, with named nodes and one-way or two-way edges. */
import { groupBy } from '../../core/maps.ts';
import { count, joinWords } from '../../core/wording.ts';
import { LARGE_SCALE_MAX } from '../../experiment/schema/sections/nodes.ts';
import type { GRAPH_FORMATS } from '../../experiment/schema/sections/table-reference.ts';
import { isWholeNumber } from '../tables/numbers.ts';
import { DataFileError, cellText } from '../tables/readings.ts';
import type { FileLayout, Row } from '../tables/rows.ts';

export const FILE_EDGES_MAX = 2_000_000;

export type GraphFormat = (typeof GRAPH_FORMATS)[number];

export interface GraphOptions extends FileLayout {
  /** Whether edges are one-way. Defaults to what the file declares, or to false for an edge list. */
  readonly directed?: boolean | undefined;
  /** Whether the caller will reverse the edges. */
  readonly reversed?: boolean | undefined;
  readonly caseSensitive?: boolean | undefined;
  readonly format?: GraphFormat | undefined;
  /** The two columns that hold each edge's endpoints, by name or by position starting at 1. */
  readonly endpoints?: readonly (string | number)[] | undefined;
}

export interface NamedGraph {
  /** The node names. Numeric names are sorted in ascending order, and other names stay in file order. */
  readonly names: readonly string[];
  readonly hasNumbers: boolean;
  /** The edges in file order, without duplicates or self-loops. Endpoints are indexes into `names`. */
  readonly edges: readonly { readonly from: number; readonly to: number; readonly both: boolean }[];
  /** Notes about how the file was read that might surprise the user. */
  readonly remarks: readonly string[];
  /** Sentences about other ways that the file could be read. */
  readonly warnings: readonly string[];
}

export class GraphBuilder {
  readonly #places = new Map<string, number>();
  readonly #edges: { from: number; to: number; both: boolean }[] = [];
  readonly #remarks: string[] = [];
  readonly #warnings: string[] = [];

  node(name: string): number {
    let place = this.#places.get(name);
    if (place === undefined) {
      place = this.#places.size;
      if (place >= LARGE_SCALE_MAX)
        throw new DataFileError(
          `The graph has more than ${LARGE_SCALE_MAX} nodes, which is the limit.`,
        );
      this.#places.set(name, place);
    }
    return place;
  }

  /** Adds `length` nodes, numbered consecutively from `first`. */
  numberedNodes(first: number, length: number): void {
    for (let i = 0; i < length; i++) this.node(`${first + i}`);
  }

  edge(from: string, to: string, isDirected: boolean): void {
    // Allow twice the limit here, because a file may list both directions of each edge.
    if (this.#edges.length >= 2 * FILE_EDGES_MAX) throw tooManyEdges();
    this.#edges.push({ from: this.node(from), to: this.node(to), both: !isDirected });
  }

  remark(text: string): void {
    this.#remarks.push(text);
  }

  warn(text: string | undefined): void {
    if (text !== undefined) this.#warnings.push(text);
  }

  /** @param labels Maps node names to display labels, which are used only if every node has a unique label. */
  finish(labels: ReadonlyMap<string, string> = new Map()): NamedGraph {
    const keys = [...this.#places.keys()];
    const labelled = keys.map((key) => labels.get(key) ?? '');
    const given = new Set([...labelled, '']).size > keys.length ? labelled : keys;
    const hasNumbers = given.every((name) => isWholeNumber(name) && name === `${Number(name)}`);
    const names = hasNumbers ? given.toSorted((a, b) => Number(a) - Number(b)) : given;
    const sorted = new Map(names.map((name, place) => [name, place]));
    const places = given.map((name) => sorted.get(name) ?? 0);
    const edges = distinct(
      this.#edges.map(({ from, to, both }) => ({
        from: places[from] ?? 0,
        to: places[to] ?? 0,
        both,
      })),
    );
    if (edges.length === 0)
      throw new DataFileError('No edges found. Expected two columns of nodes.');
    if (edges.length > FILE_EDGES_MAX) throw tooManyEdges();
    const loops = this.#edges.filter(({ from, to }) => from === to).length;
    if (loops > 0) this.remark(`${count(loops, 'self-loop')} ignored`);
    return { names, hasNumbers, edges, remarks: this.#remarks, warnings: this.#warnings };
  }
}

/** Throws if two names differ only in case. Single letters often do so on purpose. */
export function requireOneSpelling(names: readonly string[]): void {
  const words = names.filter((name) => /\p{L}.*\p{L}/u.test(name));
  const spellings = groupBy(words, (name) => name.toLowerCase());
  const alike = [...spellings.values()].find(({ length }) => length > 1);
  if (alike !== undefined)
    throw new DataFileError(
      `${joinWords(alike.map(cellText))} differ only in case. Spell each node one way, or set {file: ..., caseSensitive: true}.`,
    );
}

export function tooManyEdges(): DataFileError {
  return new DataFileError(`The graph has more than ${FILE_EDGES_MAX} edges, which is the limit.`);
}

const MISTAKES_SHOWN = 3;

/** Throws if there are any invalid rows. The message describes the first few and counts the rest. */
export function rejectRows(
  wrong: readonly Row[],
  what: (row: Row) => string,
  advice: string,
): void {
  if (wrong.length === 0) return;
  const shown = wrong.slice(0, MISTAKES_SHOWN).map((row) => `Line ${row.line} ${what(row)}.`);
  const hidden = wrong.length - shown.length;
  const more = hidden > 0 ? ` The same problem occurs on ${count(hidden, 'more line')}.` : '';
  throw new DataFileError(`${shown.join(' ')}${more} ${advice}`);
}

/** Drops self-loops and duplicates, and merges opposite edges into a single two-way edge. */
function distinct(
  edges: readonly { from: number; to: number; both: boolean }[],
): NamedGraph['edges'] {
  const known = new Map<number, (typeof edges)[number]>();
  for (const edge of edges) {
    if (edge.from === edge.to) continue;
    const key = Math.min(edge.from, edge.to) * LARGE_SCALE_MAX + Math.max(edge.from, edge.to);
    const earlier = known.get(key);
    if (earlier === undefined) known.set(key, edge);
    else earlier.both ||= edge.both || edge.from !== earlier.from;
  }
  return [...known.values()];
}

/** Counts a graph's connected components, ignoring edge direction. */
export function componentCount(
  nodes: number,
  edges: readonly { readonly from: number; readonly to: number }[],
): number {
  const roots = Int32Array.from({ length: nodes }, (_, node) => node);
  const rootOf = (start: number): number => {
    let node = start;
    while (roots[node] !== node) {
      roots[node] = roots[roots[node] ?? 0] ?? 0;
      node = roots[node] ?? 0;
    }
    return node;
  };
  for (const { from, to } of edges) roots[rootOf(from)] = rootOf(to);
  return roots.filter((root, node) => root === node).length;
}

/** Returns a summary such as `34 nodes, 78 edges, 1 component`. */
export function describeGraph({ names, edges }: NamedGraph): string {
  const parts = componentCount(names.length, edges);
  const oneWay = edges.filter(({ both }) => !both).length;
  const ways = oneWay === 0 ? '' : ` (${oneWay === edges.length ? 'all' : oneWay} one-way)`;
  const components = parts === 1 ? '1 component' : `${parts} components`;
  return `${count(names.length, 'node')}, ${count(edges.length, 'edge')}${ways}, ${components}`;
}
