/**
 * Ends a simulation whose messages keep multiplying, before they exhaust memory. The limit is high, so that large finite
 * bursts pass. Shrinking can't afford to reach it in every attempt, so a run that has already failed ends much earlier.
 */
import { formatInteger } from '../../core/wording.ts';
import type { StormGuard } from '../../experiment/kind.ts';
import type { TraceRecord } from '../../trace/record.ts';
import type { ProtocolPlan } from '../../user-code/plan.ts';
import { ProtocolHistory } from './checks/history.ts';
import { violatesInvariant } from './checks/user-checks.ts';

/** Limits on pending messages and timers. Larger clusters and client requests add to them. */
const SUSPICIOUS = 10_000;
const PENDING_MAX = 500_000;
const PENDING_PER_LINK = 200;

/** Large messages and states can fill memory before that, so we also look at the heap as the queue grows. */
const HEAP_GROWTH_BYTES_MAX = 500 * 2 ** 20;
const PENDING_PER_READING = 1000;

/** We look for an early violation only in this many records, so that long runs don't have to keep all of them. */
const RECORDS_MAX = 100_000;

/** Messages can multiply in size instead. That shows as ever larger bursts of events, each emitted in one step. */
const BURST_MAX = 10_000;
const DOUBLINGS_MIN = 8;

const ADVICE =
  'to find the loop, set protocol.sendsMax to 1000, or to allow this much traffic, set it higher';

export class ProtocolStormGuard implements StormGuard {
  threshold: number;
  readonly #plan: ProtocolPlan;
  readonly #limit: number;
  readonly #records: TraceRecord[] = [];
  readonly #bursts = new EventBursts();
  #nextJudgement = 0;
  #heapBytes: number | undefined;

  constructor(plan: ProtocolPlan) {
    const expected = PENDING_PER_LINK * plan.ids.length ** 2 + plan.requests.length;
    this.#plan = plan;
    this.threshold = SUSPICIOUS + expected;
    this.#limit = PENDING_MAX + expected;
  }

  observe(record: TraceRecord): void {
    if (record.kind === 'fact') this.#bursts.add(record);
    if (this.#bursts.areRunaway) this.threshold = 0;
    if (this.#plan.watched && this.#records.length < RECORDS_MAX) this.#records.push(record);
  }

  inspect(pending: number): string | undefined {
    if (this.#bursts.areRunaway)
      return 'the steps kept emitting more and more events (look for messages that keep growing, or to allow this, set protocol.sendsMax)';
    const traffic = `${formatInteger(pending)} messages and timers were pending`;
    const { heapUsed } = process.memoryUsage();
    this.#heapBytes ??= heapUsed;
    if (pending > this.#limit || heapUsed - this.#heapBytes > HEAP_GROWTH_BYTES_MAX)
      return `${traffic} (${ADVICE})`;
    this.threshold = pending + PENDING_PER_READING;
    if (!this.#plan.watched || pending < this.#nextJudgement) return undefined;
    this.#nextJudgement = 4 * pending;
    const history = new ProtocolHistory(this.#plan);
    for (const record of this.#records) history.observe(record);
    return violatesInvariant(history)
      ? `an invariant was already violated, and ${traffic}`
      : undefined;
  }
}

class EventBursts {
  #last: TraceRecord | undefined;
  #size = 0;
  #doubledSize = 0;
  #doublings = 0;

  get areRunaway(): boolean {
    return this.#doublings >= DOUBLINGS_MIN && this.#size > BURST_MAX;
  }

  add(event: TraceRecord): void {
    if (event.node !== this.#last?.node || event.at !== this.#last.at) this.#endBurst();
    this.#last = event;
    this.#size += 1;
  }

  #endBurst(): void {
    if (this.#size > 2 * this.#doubledSize) {
      this.#doubledSize = this.#size;
      this.#doublings += 1;
    }
    this.#size = 0;
  }
}
