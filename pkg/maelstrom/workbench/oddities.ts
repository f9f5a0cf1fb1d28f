/**
 * Oddities: protocol violations and other unexpected behaviour of nodes. They are counted by node and kind, and the
 * first few are stored with their line number. They do not affect the verdict, but show where to look for bugs.
 */
import { getOrInsert } from '../../core/maps.ts';
import type { BigJsonObject } from '../json.ts';

export type Oddity =
  /** A line on stdout that is not a message. */
  | 'malformed'
  /** Output without a final newline, found when a request times out. */
  | 'unfinished'
  /** A message to an endpoint that does not exist. */
  | 'unknown-destination'
  /** A message whose `src` is not the node that wrote it. */
  | 'foreign-source'
  /** A reply that does not have the form that the workload defines. */
  | 'wrong-reply'
  /** Another reply to a request that was already answered. */
  | 'second-reply'
  /** A reply that arrived after the client had given up. */
  | 'late-reply'
  /** A reply to a service, which sends no requests. */
  | 'reply-to-service'
  /** A message to a client that answers none of its requests. */
  | 'unasked';

type OddityTally = {
  count: number;
  /** `line 12: ...`, at most `EXAMPLES_MAX`. */
  readonly first: string[];
};

/** The number of examples stored per kind and node. */
const EXAMPLES_MAX = 5;

export class Oddities {
  readonly #nodes = new Map<string, Record<string, OddityTally>>();
  /** Called for each stored example. */
  readonly #observe: (node: string, kind: Oddity, example: string) => void;

  constructor(observe: (node: string, kind: Oddity, example: string) => void) {
    this.#observe = observe;
  }

  /** @param line The number of the line in the node's standard output, from 1. */
  add(node: string, kind: Oddity, line: number | undefined, description: string): void {
    const kinds = getOrInsert(this.#nodes, node, () => ({}));
    const found = (kinds[kind] ??= { count: 0, first: [] });
    found.count++;
    if (found.first.length >= EXAMPLES_MAX) return;
    const example = line === undefined ? description : `line ${line}: ${description}`;
    found.first.push(example);
    this.#observe(node, kind, example);
  }

  /** By node and kind, for the results. Empty when there are none. */
  summary(): Readonly<Record<string, BigJsonObject>> {
    return Object.fromEntries(this.#nodes);
  }
}
