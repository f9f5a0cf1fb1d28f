/** A graph as a file describes it: nodes with names, and edges that go one way or both. */
import { count } from '../../core/wording.ts';
import { CROWD_MAX } from '../../experiment/schema/sections/nodes.ts';
import type { GRAPH_FORMATS } from '../../experiment/schema/sections/table-reference.ts';
import { DataFileError } from '../tables/readings.ts';
import type { FileLayout, Row } from '../tables/rows.ts';

export const FILE_EDGES_MAX = 2_000_000;

export type GraphFormat = (typeof GRAPH_FORMATS)[number];

export interface GraphOptions extends FileLayout {
  /** Absent: as the file declares it, and both ways for lists of edges. */
  readonly directed?: boolean | undefined;
  /** The caller turns the edges round. */
  readonly reversed?: boolean | undefined;
  readonly format?: GraphFormat | undefined;
}

export interface NamedGraph {
  /** Numbers ascend; other names keep the order of the file. */
  readonly names: readonly string[];
  readonly hasNumbers: boolean;
  /** Each once, in the order of the file, without loops. The ends are places in `names`. */
  readonly edges: readonly { readonly from: number; readonly to: number; readonly both: boolean }[];
  /** What a reader of the file might not expect. */
  readonly remarks: readonly string[];
}

export const isWholeNumber = (text: string): boolean => /^\d{1,15}$/.test(text);

export class GraphBuilder {
  readonly #places = new Map<string, number>();
  readonly #edges: { from: number; to: number; both: boolean }[] = [];
  readonly #remarks: string[] = [];

  node(name: string): number {
    let place = this.#places.get(name);
    if (place === undefined) {
      place = this.#places.size;
      if (place >= CROWD_MAX)
        throw new DataFileError(`has more than ${CROWD_MAX} nodes, which is the limit`);
      this.#places.set(name, place);
    }
    return place;
  }

  /** Adds the nodes `first`, `first + 1`, ... */
  numberedNodes(first: number, length: number): void {
    for (let i = 0; i < length; i++) this.node(`${first + i}`);
  }

  edge(from: string, to: string, isDirected: boolean): void {
    // A file may list both directions of each edge.
    if (this.#edges.length >= 2 * FILE_EDGES_MAX) throw tooManyEdges();
    this.#edges.push({ from: this.node(from), to: this.node(to), both: !isDirected });
  }

  remark(text: string): void {
    this.#remarks.push(text);
  }

  /** @param labels Better names, by name. They are used if each node has one of its own. */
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
    if (edges.length === 0) throw new DataFileError('has no edges: it needs two columns of nodes');
    if (edges.length > FILE_EDGES_MAX) throw tooManyEdges();
    const loops = this.#edges.filter(({ from, to }) => from === to).length;
    if (loops > 0) this.remark(`${count(loops, 'loop')} left out`);
    return { names, hasNumbers, edges, remarks: this.#remarks };
  }
}

export function tooManyEdges(): DataFileError {
  return new DataFileError(`has more than ${FILE_EDGES_MAX} edges, which is the limit`);
}

const MISTAKES_SHOWN = 3;

/** Rejects a file if any of its rows are wrong. The message names the first few, and counts the rest. */
export function refuseRows(
  wrong: readonly Row[],
  what: (row: Row) => string,
  advice: string,
): void {
  if (wrong.length === 0) return;
  const shown = wrong.slice(0, MISTAKES_SHOWN).map((row) => `line ${row.line} ${what(row)}`);
  const more =
    wrong.length > shown.length
      ? `, and so on for ${count(wrong.length - shown.length, 'more line')}`
      : '';
  throw new DataFileError(`${shown.join(', ')}${more}; ${advice}`);
}

/** Drops loops and repetitions. Two opposite edges become one that goes both ways. */
function distinct(
  edges: readonly { from: number; to: number; both: boolean }[],
): NamedGraph['edges'] {
  const known = new Map<number, (typeof edges)[number]>();
  for (const edge of edges) {
    if (edge.from === edge.to) continue;
    const key = Math.min(edge.from, edge.to) * CROWD_MAX + Math.max(edge.from, edge.to);
    const earlier = known.get(key);
    if (earlier === undefined) known.set(key, edge);
    else earlier.both ||= edge.both || edge.from !== earlier.from;
  }
  return [...known.values()];
}

/** `34 nodes, 78 edges, one component`. Components are counted without regard to directions. */
export function describeGraph({ names, edges }: NamedGraph): string {
  const roots = Int32Array.from(names, (_, node) => node);
  const rootOf = (start: number): number => {
    let node = start;
    while (roots[node] !== node) {
      roots[node] = roots[roots[node] ?? 0] ?? 0;
      node = roots[node] ?? 0;
    }
    return node;
  };
  for (const { from, to } of edges) roots[rootOf(from)] = rootOf(to);
  const parts = roots.filter((root, node) => root === node).length;
  const oneWay = edges.filter(({ both }) => !both).length;
  const ways = oneWay === 0 ? '' : ` (${oneWay === edges.length ? 'all' : oneWay} one way)`;
  const components = parts === 1 ? 'one component' : `${parts} components`;
  return `${count(names.length, 'node')}, ${count(edges.length, 'edge')}${ways}, ${components}`;
}
