/**
 * Ends a simulation whose messages keep multiplying, before they exhaust memory. The limit is high, so that large finite
 * bursts pass. Shrinking can't afford to reach it in every attempt, so a run that has already failed ends much earlier.
 */
import { formatInteger } from '../../core/wording.ts';
import type { StormGuard } from '../../experiment/kind.ts';
import { NOTICES_MAX } from '../../experiment/schema/rules/notices.ts';
import { NODES_MAX } from '../../experiment/node-limits.ts';
import type { TraceRecord } from '../../trace/record.ts';
import type { ProtocolPlan } from '../../user-code/plan.ts';
import { ProtocolHistory } from './checks/history.ts';
import { violatesInvariant } from './checks/user-checks.ts';

/** Limits on pending messages and timers. Larger clusters and client requests add to them. */
const SUSPICIOUS = 10_000;
const PENDING_MAX = 500_000;
const PENDING_PER_LINK = 200;

/** Above `NODES_MAX` nodes, memory can't hold even a few messages for every link. */
const SPARSE_PENDING_MAX = 1.5 * NOTICES_MAX;

/**
 * Reaching that limit takes long, so a run ends once this many nodes have each started with twice their share of it.
 * Twice is enough, because at most half of those messages arrive before the last node starts.
 */
const FLOODING_STARTS = 32;

/** Large messages and states can fill memory before that, so we also look at the heap as the queue grows. */
const HEAP_BYTES_PER_NODE = 100 * 2 ** 20;
const NODES_MIN = 5;
const PENDING_AT_FIRST_READING = 250;
const PENDING_PER_READING = 1000;
const RECORDS_PER_READING_MAX = 100_000;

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
  readonly #advice: string = ADVICE;
  readonly #records: TraceRecord[] = [];
  readonly #bursts = new EventBursts();
  readonly #heap = new HeapGrowth();
  #nextJudgement: number;
  readonly #starts = { count: 0, fewest: Infinity };

  constructor(plan: ProtocolPlan, isEarly: boolean) {
    const expected = PENDING_PER_LINK * plan.ids.length ** 2 + plan.requests.length;
    this.#plan = plan;
    this.threshold =
      Math.max(PENDING_AT_FIRST_READING, 10 * plan.ids.length ** 2) + plan.requests.length;
    this.#nextJudgement = SUSPICIOUS + expected;
    this.#limit = (isEarly ? 2 * SUSPICIOUS : PENDING_MAX) + expected;
    if (plan.ids.length <= NODES_MAX) return;
    this.threshold = this.#limit = SPARSE_PENDING_MAX + plan.requests.length;
    this.#advice = `with more than ${NODES_MAX} nodes, have each node talk to only a few peers, or to allow this much traffic, set protocol.sendsMax`;
  }

  observe(record: TraceRecord): void {
    this.#heap.records += 1;
    if (record.kind === 'fact') this.#bursts.add(record);
    if (this.#bursts.areRunaway) this.threshold = 0;
    if (this.#plan.watched && this.#records.length < RECORDS_MAX) this.#records.push(record);
  }

  observeStart(queued: number): void {
    const starts = this.#starts;
    starts.count += 1;
    starts.fewest = Math.min(starts.fewest, queued);
    if (this.#isFlooding) this.threshold = 0;
  }

  get #isFlooding(): boolean {
    const [{ count, fewest }, { ids, founders = ids }] = [this.#starts, this.#plan];
    return count === FLOODING_STARTS && fewest * founders.length > 2 * this.#limit;
  }

  inspect(pending: number): string | undefined {
    if (this.#isFlooding)
      return `the first ${FLOODING_STARTS} nodes each started with at least ${formatInteger(this.#starts.fewest)} messages and timers, and only ${formatInteger(this.#limit)} can be pending (${this.#advice})`;
    if (this.#bursts.areRunaway)
      return 'the steps kept emitting more and more events (look for messages that keep growing, or to allow this, set protocol.sendsMax)';
    const traffic = `${formatInteger(pending)} messages and timers were pending`;
    const bytesMax = HEAP_BYTES_PER_NODE * Math.max(NODES_MIN, this.#plan.ids.length);
    if (pending > this.#limit || this.#heap.read() > bytesMax)
      return `${traffic} (${this.#advice})`;
    this.threshold = pending + Math.min(pending / 4, PENDING_PER_READING);
    if (!this.#plan.watched || pending < this.#nextJudgement) return undefined;
    this.#nextJudgement = 4 * pending;
    const history = new ProtocolHistory(this.#plan);
    for (const record of this.#records) history.observe(record);
    return violatesInvariant(history)
      ? `an invariant was already violated, and ${traffic}`
      : undefined;
  }
}

/** Adds up the heap's growth between readings. After a long stretch of a run, the trace may be what has grown. */
class HeapGrowth {
  /** The number of trace records since the last reading. */
  records = 0;
  #lastBytes: number | undefined;
  #grownBytes = 0;

  read(): number {
    const { heapUsed } = process.memoryUsage();
    if (this.records < RECORDS_PER_READING_MAX)
      this.#grownBytes += heapUsed - (this.#lastBytes ?? heapUsed);
    [this.#lastBytes, this.records] = [heapUsed, 0];
    return this.#grownBytes;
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
