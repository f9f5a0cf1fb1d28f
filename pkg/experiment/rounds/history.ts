/** Reconstructs what each node held, received, and decided in each round, whether its values are numbers or points. */
import { type AgreementFact, AGREEMENT_FACTS } from '../../algorithms/agreement/facts.ts';
import { ProcessHistory } from '../../checkers/process-history.ts';
import type { NodeId } from '../../core/ids.ts';
import type { RoundPlan } from '../../algorithms/agreement/plan.ts';
import { byzantineNodesOf } from '../../algorithms/agreement/bounds/resilience.ts';
import type { Json } from '../../core/json.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { USER_CODE_FACTS } from '../../user-code/facts.ts';
import { RunHistory } from '../../checkers/run-history.ts';
import { roundsBudget } from './budget.ts';

export type RoundFact = Omit<AgreementFact<'round'>, 'kind'>;

export type DecisionFact = Omit<AgreementFact<'decide'>, 'kind'>;

/** The events that one node reported, in the order it reported them. */
export class RoundNodeHistory extends ProcessHistory {
  /** Whether the node is Byzantine. A Byzantine node can send anything, so its values aren't checked. */
  readonly byzantine: boolean;
  /** Whether the node has omission faults: it drops some of its messages, but never sends a false value. */
  readonly omissive: boolean;
  readonly rounds: RoundFact[] = [];
  /** The start time of each entry in `rounds`, in milliseconds since the run started. */
  readonly roundTimes: number[] = [];
  readonly decisions: DecisionFact[] = [];
  readonly missing: { readonly round: number; readonly from: readonly NodeId[] }[] = [];
  /** The rounds in which the node resumed after a restart. */
  readonly resumedIn: number[] = [];
  exhausted = false;
  /** The error that the custom rule threw on this node, if any. */
  failure: string | undefined;
  /** Whether the custom rule returned 32-bit floats on this node. */
  isSingle = false;

  constructor(id: NodeId, plan: RoundPlan) {
    super(id);
    this.byzantine = byzantineNodesOf(plan).includes(id);
    this.omissive = plan.liars.includes(id) && !this.byzantine;
  }

  /** The last round that the node reached, or -1 if it hasn't started. */
  get lastRound(): number {
    return this.rounds.at(-1)?.round ?? -1;
  }

  heldIn(round: number): Json | undefined {
    // Try the index first. It equals the round number unless the trace is incomplete or the node has a bug.
    const fact = this.rounds[round];
    return fact?.round === round
      ? fact.value
      : this.rounds.find((other) => other.round === round)?.value;
  }

  protected override read(record: TraceRecord): boolean {
    if (record.kind === 'single-precision') return (this.isSingle = true);
    if (record.kind === 'threw') {
      const thrown = USER_CODE_FACTS.read(record);
      if (thrown?.kind === 'threw') this.failure = thrown.text;
      return thrown !== undefined;
    }
    const fact = AGREEMENT_FACTS.read(record);
    if (fact === undefined) return !AGREEMENT_FACTS.has(record.kind);
    if (!this.accept(fact)) return false;
    if (fact.kind === 'round') this.#beginRound(fact, record.at);
    else if (fact.kind === 'decide') this.decisions.push(fact);
    else if (fact.kind === 'missing') this.missing.push(fact);
    else if (fact.kind === 'resume') this.resumedIn.push(fact.round);
    else if (fact.kind === 'exhausted') this.exhausted = true;
    return true;
  }

  /** Reads what only some algorithms report. Returns false if the event is malformed. */
  protected accept(_fact: AgreementFact): boolean {
    return true;
  }

  #beginRound(fact: RoundFact, at: number): void {
    if (this.decisions.length > 0) {
      this.misplaced.push(`${this.id} started round ${fact.round} after it had already decided`);
    }
    this.rounds.push(fact);
    this.roundTimes.push(at);
  }
}

/** Whether values, as the trace records them, are within epsilon of each other. */
export type Agrees = (values: readonly Json[]) => boolean;

export class RoundsHistory<
  P extends RoundPlan = RoundPlan,
  N extends RoundNodeHistory = RoundNodeHistory,
> extends RunHistory<N> {
  readonly plan: P;
  readonly agrees: Agrees;
  /** The rounds in which the master told the nodes to decide. */
  readonly stops: number[] = [];

  constructor(plan: P, Node: new (id: NodeId, plan: P) => N, agrees: Agrees) {
    super(
      plan.ids.map((id) => new Node(id, plan)),
      roundsBudget(plan),
    );
    this.plan = plan;
    this.agrees = agrees;
  }

  /** Whether the checks have to allow for the rounding of 32-bit floats. */
  get isSingle(): boolean {
    return this.honest.some(({ isSingle }) => isSingle);
  }

  protected override observeMaster(record: TraceRecord): boolean {
    if (record.kind !== 'stop') return super.observeMaster(record);
    const fact = AGREEMENT_FACTS.read(record);
    if (fact?.kind === 'stop') this.stops.push(fact.round);
    return fact !== undefined;
  }
}
