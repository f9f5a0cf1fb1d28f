/** A gossip run read from its trace: rumors, membership changes and averaging reports, node by node. */
import type { NodeId } from '../../../core/ids.ts';
import type { GossipPlan } from '../../../gossip/plan.ts';
import type { RumorId } from '../../../gossip/rumor.ts';
import type { TraceRecord } from '../../../trace/record.ts';
import { countOf, idOf } from '../../../checkers/record-fields.ts';
import { ProcessHistory } from '../../../checkers/process-history.ts';
import { RunHistory } from '../../../checkers/run-history.ts';
import { readThrownFact, type ThrownFact } from '../../user-code/errors.ts';

/** A node started a rumor. */
interface PublishFact {
  readonly id: RumorId;
  readonly origin: NodeId;
  readonly at: number;
}

export interface DeliverFact {
  readonly id: RumorId;
  readonly from: NodeId;
  readonly hops: number;
  readonly at: number;
}

/** A node changed its view of the member `id`. */
export interface MemberFact {
  readonly id: NodeId;
  readonly state: RecordedMemberState;
  readonly incarnation: number;
  readonly at: number;
}

type RecordedMemberState = (typeof MEMBER_STATES)[number];
const MEMBER_STATES = ['alive', 'suspect', 'dead', 'left'] as const;

/** Whether the member is considered to take no further part. */
export function isGone({ state }: MemberFact): boolean {
  return state === 'dead' || state === 'left';
}

/** An origin learned that all nodes have its rumor. */
interface CompleteFact {
  readonly at: number;
  /** The nodes that the origin considered gone and did not wait for. */
  readonly without: ReadonlySet<NodeId>;
}

/** A node's state at the end of a cycle of averaging. */
export interface AverageFact {
  readonly cycle: number;
  readonly value: number;
  /** The node's estimate is mass / weight. */
  readonly mass: number;
  readonly weight: number;
  /** The total mass that the node has sent and received since it started. */
  readonly sentMass: number;
  readonly receivedMass: number;
  readonly at: number;
}

/** The facts of one node, in the order in which it reported them. */
export class GossipNodeHistory extends ProcessHistory {
  readonly published: PublishFact[] = [];
  readonly delivered: DeliverFact[] = [];
  /** The node's own rumors that it knows to have reached all nodes. */
  readonly completed = new Map<RumorId, CompleteFact>();
  /** When the node stopped spreading each rumor. */
  readonly stopped = new Map<RumorId, number>();
  readonly members: MemberFact[] = [];
  readonly averages: AverageFact[] = [];
  /** With `averaging.stop`: the cycle in which the node decided, and its decision. */
  decided: { readonly cycle: number; readonly value: number } | undefined;
  /** The node's final estimate. */
  averaged: number | undefined;
  /** Set if a handler of a user's mode failed. */
  threw: ThrownFact | undefined;
  #gone: ReadonlySet<NodeId> = new Set();

  protected override read(record: TraceRecord): boolean {
    const { at } = record;
    const id = record['id'];
    switch (record.kind) {
      case 'publish':
        return typeof id === 'string' && this.published.push({ id, origin: this.id, at }) > 0;
      case 'complete':
        if (typeof id !== 'string') return false;
        // Record order decides, not time: a node's view may change at the same instant as a rumor completes.
        this.completed.set(id, { at, without: this.#gone });
        return true;
      case 'stopped':
        if (typeof id !== 'string') return false;
        this.stopped.set(id, at);
        return true;
      case 'deliver':
        return this.#readDelivery(record);
      case 'member':
        return this.#readMember(record);
      case 'average':
        return this.#readAverage(record);
      case 'averaged':
        this.averaged = amountOf(record['value']);
        return this.averaged !== undefined;
      case 'decided': {
        const [cycle, value] = [countOf(record['cycle']), amountOf(record['value'])];
        if (cycle === undefined || value === undefined) return false;
        this.decided = { cycle, value };
        return true;
      }
      case 'threw':
        this.threw ??= readThrownFact(record);
        return true;
      default:
        return true;
    }
  }

  #readDelivery(record: TraceRecord): boolean {
    const id = record['id'];
    const from = idOf(record['from']);
    const hops = countOf(record['hops']);
    if (typeof id !== 'string' || from === undefined || hops === undefined) return false;
    this.delivered.push({ id, from, hops, at: record.at });
    return true;
  }

  #readMember(record: TraceRecord): boolean {
    const id = idOf(record['id']);
    const state = MEMBER_STATES.find((name) => name === record['state']);
    const incarnation = numberOf(record['incarnation']);
    if (id === undefined || state === undefined || incarnation === undefined) return false;
    const fact = { id, state, incarnation, at: record.at };
    this.members.push(fact);
    if (isGone(fact)) this.#gone = new Set([...this.#gone, id]);
    else if (this.#gone.has(id))
      this.#gone = new Set([...this.#gone].filter((each) => each !== id));
    return true;
  }

  #readAverage(record: TraceRecord): boolean {
    const cycle = countOf(record['cycle']);
    const [value, mass, weight, sentMass, receivedMass] = [
      'value',
      'mass',
      'weight',
      'sentMass',
      'receivedMass',
    ].map((key) => amountOf(record[key]));
    if (cycle === undefined || value === undefined) return false;
    if (mass === undefined || weight === undefined) return false;
    if (sentMass === undefined || receivedMass === undefined) return false;
    this.averages.push({ cycle, value, mass, weight, sentMass, receivedMass, at: record.at });
    return true;
  }
}

/** All nodes of a run, and what happened to them. */
export class GossipHistory extends RunHistory<GossipNodeHistory> {
  readonly plan: GossipPlan;

  constructor(plan: GossipPlan) {
    super(plan.ids.map((id) => new GossipNodeHistory(id)));
    this.plan = plan;
  }

  static of(plan: GossipPlan, records: Iterable<TraceRecord>): GossipHistory {
    const history = new GossipHistory(plan);
    for (const record of records) history.observe(record);
    return history;
  }

  /** All rumors, in the order in which they started. */
  get rumors(): readonly PublishFact[] {
    return [...this.nodes.values()]
      .flatMap(({ published }) => published)
      .toSorted((a, b) => a.at - b.at);
  }

  /** When a node was last restarted; 0 if it never was. */
  bornAt(id: NodeId): number {
    return this.deaths.findLast((death) => death.id === id && death.back)?.at ?? 0;
  }
}

function numberOf(value: unknown): number | undefined {
  return typeof value === 'number' ? value : undefined;
}

/** Reads a number that may have overflowed: JSON writes null for numbers that are not finite. */
function amountOf(value: unknown): number | undefined {
  return value === null ? Number.NaN : numberOf(value);
}
