/** A run of a user's protocol read from its trace: states, facts, decisions, requests and answers, node by node. */
import type { Json } from '../../../core/json.ts';
import type { NodeId } from '../../../core/ids.ts';
import { ProcessHistory } from '../../../checkers/process-history.ts';
import { RunHistory } from '../../../checkers/run-history.ts';
import type { ProtocolPlan } from '../../../user-code/plan.ts';
import type { TraceRecord } from '../../../trace/record.ts';
import { type ThrownFact, thrownFactOf } from '../../../experiment/user-code/errors.ts';
import { MASTER_FACTS } from '../../../trace/facts.ts';
import { USER_CODE_FACTS } from '../../../user-code/facts.ts';

interface Timestamped {
  readonly at: number;
}

/** A new state of a node, with the event that led to it. */
export interface StateFact extends Timestamped {
  readonly node: NodeId;
  readonly state: Json;
  readonly on: string;
}

export class ProtocolNodeHistory extends ProcessHistory {
  readonly facts: (Timestamped & { readonly name: string; readonly data: Json })[] = [];
  readonly states: StateFact[] = [];
  readonly decisions: (Timestamped & { readonly value: Json })[] = [];
  threw: ThrownFact | undefined;
  /** The first event on which the two copies of the node acted differently, and what each did. */
  differs: { readonly on: string; readonly once: string; readonly again: string } | undefined;
  /** By request id: when the node received the request. */
  readonly requestedAt = new Map<number, number>();
  /** When the node last restarted, by its own clock, which also times the requests; 0 if it never did. */
  resumedAt = 0;
  readonly answers = new Map<number, Timestamped & { readonly value: Json }>();

  protected override read(record: TraceRecord): boolean {
    const { at } = record;
    const fact = USER_CODE_FACTS.read(record);
    if (fact === undefined) return !USER_CODE_FACTS.has(record.kind);
    switch (fact.kind) {
      case 'fact':
        this.facts.push({ at, name: fact.name, data: fact.data });
        break;
      case 'state':
        this.states.push({ at, node: this.id, state: fact.state, on: fact.on ?? '' });
        break;
      case 'decide':
        this.decisions.push({ at, value: fact.value });
        break;
      case 'request':
        this.requestedAt.set(fact.id, at);
        break;
      case 'resume':
        this.resumedAt = fact.since ?? at;
        break;
      case 'answer':
        this.answers.set(Number(fact.id), { at, value: fact.value });
        break;
      case 'threw':
        this.threw ??= thrownFactOf(fact, at);
        break;
      case 'differs':
        this.differs ??= fact;
        break;
      case 'save':
      case 'log':
        break;
    }
    return true;
  }
}

export class ProtocolHistory extends RunHistory<ProtocolNodeHistory> {
  readonly plan: ProtocolPlan;
  /** In virtual time, a slow machine cannot make anything late. */
  isSimulated = false;
  hasBegun = false;

  constructor(plan: ProtocolPlan) {
    super(plan.ids.map((id) => new ProtocolNodeHistory(id)));
    this.plan = plan;
  }

  static of(plan: ProtocolPlan, records: Iterable<TraceRecord>): ProtocolHistory {
    const history = new ProtocolHistory(plan);
    for (const record of records) history.observe(record);
    return history;
  }

  protected override observeMaster(record: TraceRecord): boolean {
    const fact = record.kind === 'run' ? MASTER_FACTS.read(record) : undefined;
    if (fact?.kind === 'run') {
      this.hasBegun = true;
      this.isSimulated = fact.clock === 'virtual';
    }
    return super.observeMaster(record);
  }

  get honest(): readonly ProtocolNodeHistory[] {
    return [...this.nodes.values()].filter(({ id }) => !this.plan.liars.includes(id));
  }

  get liars(): readonly ProtocolNodeHistory[] {
    return [...this.nodes.values()].filter(({ id }) => this.plan.liars.includes(id));
  }
}
