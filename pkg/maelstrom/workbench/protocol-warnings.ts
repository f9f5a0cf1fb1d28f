/**
 * Tracks protocol violations and other unexpected node behavior. We count these warnings by node and kind, and keep the
 * first few with their line numbers. They don't affect the verdict, but they show where to look for bugs.
 */
import { getOrInsert } from '../../core/maps.ts';
import type { BigJsonObject } from '../json.ts';

export type ProtocolWarning =
  /** A line on stdout that isn't a valid message. */
  | 'malformed'
  /** Output with no trailing newline, detected when a request times out. */
  | 'unfinished'
  /** A message addressed to an endpoint that doesn't exist. */
  | 'unknown-destination'
  /** A message whose `src` isn't the node that sent it. */
  | 'foreign-source'
  /** A response that doesn't match the workload's schema. */
  | 'wrong-reply'
  /** A duplicate response to a request. */
  | 'second-reply'
  /** A response that arrived after the client stopped waiting. */
  | 'late-reply'
  /** A response sent to a service. Services never send requests. */
  | 'reply-to-service'
  /** Messages between nodes that keep causing more messages, long after the last request. */
  | 'bouncing'
  /** A message to a client that isn't a response to any of its requests. */
  | 'unasked';

type ProtocolWarningTally = {
  count: number;
  /** Up to `EXAMPLES_MAX` examples, each formatted like `line 12: ...`. */
  readonly first: string[];
};

/** The number of examples stored per kind and node. */
const EXAMPLES_MAX = 5;

export class ProtocolWarnings {
  readonly #nodes = new Map<string, Record<string, ProtocolWarningTally>>();
  /** Called for each stored example. */
  readonly #observe: (node: string, kind: ProtocolWarning, example: string) => void;

  constructor(observe: (node: string, kind: ProtocolWarning, example: string) => void) {
    this.#observe = observe;
  }

  /** @param line The line number in the node's stdout, starting at 1. */
  add(node: string, kind: ProtocolWarning, line: number | undefined, description: string): void {
    const kinds = getOrInsert(this.#nodes, node, () => ({}));
    const found = (kinds[kind] ??= { count: 0, first: [] });
    found.count++;
    if (found.first.length >= EXAMPLES_MAX) return;
    const example = line === undefined ? description : `line ${line}: ${description}`;
    found.first.push(example);
    this.#observe(node, kind, example);
  }

  /** Returns the tallies by node and kind, for the results. The object is empty if there were no warnings. */
  summary(): Readonly<Record<string, BigJsonObject>> {
    return Object.fromEntries(this.#nodes);
  }
}
