/** The time by which a rumor of mode `reliable` must have reached every node, and its origin must know that it has. */
import { duration } from '../../../core/rounding.ts';
import { RELIABLE_DEFAULTS } from '../../../algorithms/gossip/reliable/settings.ts';
import { lackOfTimeExcuse, neededMs } from '../../../checkers/time-left.ts';
import type { GossipHistory } from './history.ts';
import { dueAfterFaults } from '../../../experiment/recovery.ts';

/** Without losses and faults, spreading ends within this time plus a few hops. */
const SPREAD_MS = 4000;

/** The time that nodes may take to exchange missing rumors after they return. */
const REPAIR_MS = 8000;

/** How long nodes may keep their raised timeouts after a period of late messages. */
const RELEARN_MS = 30_000;

/** An upper bound on the consecutive hops that a rumor and its acknowledgement take. */
const HOPS = 10;

export class RumorDeadline {
  readonly #history: GossipHistory;
  /** The extra time allowed for losses and delays. */
  readonly #slackMs: number;

  constructor(history: GossipHistory) {
    this.#history = history;
    const { loss, delayMs = 0, ids } = history.plan;
    this.#slackMs = neededMs({
      firstMs: HOPS * delayMs,
      retryMs: RELIABLE_DEFAULTS.askMsMax,
      // One request and its reply.
      messages: 2,
      loss,
      events: history.rumors.length * ids.length,
    });
  }

  /** When a rumor that started at this time must be complete. */
  dueOf(at: number): number {
    const slack = this.#slackMs;
    const times = { outageMs: REPAIR_MS + slack, impairmentMs: RELEARN_MS + slack };
    return dueAfterFaults(this.#history.timeline, at + SPREAD_MS + slack, times);
  }

  /** The reason why a rumor that started at this time may still be incomplete; undefined if it had enough time. */
  excuseFor(at: number): string | undefined {
    const due = this.dueOf(at);
    const cutReason = lackOfTimeExcuse(this.#history, due);
    if (cutReason !== undefined) {
      return due < Infinity && this.#history.incompleteReason === undefined
        ? `${cutReason}. Set ${this.#history.plan.timing?.hasForMs === true ? `forMs: ${1000 * Math.ceil(due / 1000)}` : `gossip.settleMs: ${this.#settleMs(due)}`}`
        : cutReason;
    }
    if (this.#history.endsAt === Infinity) return undefined;
    const { horizonMs } = RELIABLE_DEFAULTS;
    return due > at + horizonMs
      ? `nodes forget a rumor after ${duration(horizonMs)}, which may have been too soon`
      : undefined;
  }

  /** The `gossip.settleMs`, rounded up to whole seconds, that makes the run last until `due`. */
  #settleMs(due: number): number {
    const last = Math.max(...this.#history.rumors.map(({ at }) => at));
    return 1000 * Math.ceil((due - last) / 1000);
  }
}
