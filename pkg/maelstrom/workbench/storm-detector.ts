/** Detects message storms, where nodes send messages faster than they can be handled and the queues keep growing. */
import { groupBy } from '../../core/maps.ts';
import { count } from '../../core/wording.ts';
import type { BigJson } from '../json.ts';
import { textOrJson } from './checkers/values.ts';

/** Sets the limit on a node's queue. The limit grows during the run, because nodes may resend every value they have. */
const BACKLOG = { base: 20_000, perOperation: 100, perMsWithPauses: 10, max: 200_000 };
const RECENT_MAX = 1000;

export class StormDetector {
  readonly #perMs: number;
  /** A ring buffer with the types of the latest messages. */
  readonly #types: (BigJson | undefined)[] = [];
  #sent = 0;

  /** @param hasPauses Whether the nemesis pauses nodes, which makes messages pile up even for a correct program. */
  constructor(hasPauses: boolean) {
    this.#perMs = hasPauses ? BACKLOG.perMsWithPauses : 0;
  }

  record(type: BigJson | undefined): void {
    this.#types[this.#sent++ % RECENT_MAX] = type;
  }

  /** Describes the storm if the backlog is too large, given the number of client operations and the elapsed time. */
  check(backlog: number, operations: number, ms: number): string | undefined {
    const limit = BACKLOG.base + BACKLOG.perOperation * operations + this.#perMs * ms;
    if (backlog < Math.min(BACKLOG.max, limit)) return undefined;
    const [[type, sent] = ['', []]] = [...groupBy(this.#types, textOrJson)].toSorted(
      ([, a], [, b]) => b.length - a.length,
    );
    return (
      `is overwhelmed by a message storm: ${count(backlog, 'message')} are queued after ${count(operations, 'client operation')}. ` +
      `Of the last ${this.#types.length} messages, ${sent.length} had type "${type}". ` +
      'Check whether nodes forward or respond to messages that they have already seen.'
    );
  }
}
