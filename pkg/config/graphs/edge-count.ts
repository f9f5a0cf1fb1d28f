/** Rejects an edge list that's too large before we parse it, which would take half a minute. */
import { getOrInsert } from '../../core/maps.ts';
import { FILE_EDGES_MAX, tooManyEdges } from './named-graph.ts';

/** Matches only the lines that are certain to be edges, so the count is never too high. */
const PLAIN_EDGE = /^(\w+)[ \t,;]+(\w+)(?: \{\})?$/gm;

/** @throws {DataFileError} if the text has too many distinct edges. It may list each in both directions. */
export function assertFewEnoughEdges(text: string): void {
  let lines = 1;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) lines += 1;
  if (lines <= FILE_EDGES_MAX) return;
  const places = new Map<string, number>();
  const edges = new Set<number>();
  for (const [, ...ends] of text.matchAll(PLAIN_EDGE)) {
    const [a = 0, b = 0] = ends.map((name) => getOrInsert(places, name, () => places.size));
    if (a !== b) edges.add(Math.min(a, b) * 2 * lines + Math.max(a, b));
    // One of the lines can be a header.
    if (edges.size > FILE_EDGES_MAX + 1) throw tooManyEdges();
  }
}
