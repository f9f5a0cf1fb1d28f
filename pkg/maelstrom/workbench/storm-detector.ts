/** Recognizes a message storm: nodes send messages faster than anyone can handle them, so the queues keep growing. */
import { groupBy } from '../../core/maps.ts';
import { count } from '../../core/wording.ts';
import type { BigJson } from '../json.ts';
import { textOrJson } from './checkers/values.ts';

/** How many messages may be queued at one node. The limit grows, because a node may resend all it knows at once. */
const BACKLOG = { base: 20_000, perOperation: 100, perMsWithPauses: 10, max: 200_000 };
const RECENT_MAX = 1000;

export class StormDetector {
  readonly #perMs: number;
  /** A ring buffer with the types of the latest messages. */
  readonly #types: (BigJson | undefined)[] = [];
  #sent = 0;

  /** @param hasPauses Messages for a paused node pile up through no fault of the program. */
  constructor(hasPauses: boolean) {
    this.#perMs = hasPauses ? BACKLOG.perMsWithPauses : 0;
  }

  record(type: BigJson | undefined): void {
    this.#types[this.#sent++ % RECENT_MAX] = type;
  }

  /** Describes the storm if a backlog is too long for the client operations and the time so far. */
  check(backlog: number, operations: number, ms: number): string | undefined {
    const limit = BACKLOG.base + BACKLOG.perOperation * operations + this.#perMs * ms;
    if (backlog < Math.min(BACKLOG.max, limit)) return undefined;
    const [[type, sent] = ['', []]] = [...groupBy(this.#types, textOrJson)].toSorted(
      ([, a], [, b]) => b.length - a.length,
    );
    return (
      `is overwhelmed by a message storm: ${count(backlog, 'message')} are queued after ${count(operations, 'client operation')}. ` +
      `The type "${type}" accounts for ${sent.length} of the last ${this.#types.length} messages. ` +
      'Does a node forward or respond to a message that it has already seen?'
    );
  }
}
