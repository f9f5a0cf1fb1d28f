/** Monitors a run in rounds. Tracks the undecided nodes and the fault budget, and chooses the round to stop in. */
import { STOP_COMMAND } from '../../algorithms/agreement/rounds/round-process.ts';
import { byzantineNodesOf } from '../../algorithms/agreement/bounds/resilience.ts';
import type { RoundPlan } from '../../algorithms/agreement/plan.ts';
import { count } from '../../core/wording.ts';
import { millis, type NodeId } from '../../core/ids.ts';
import type { TraceRecord } from '../../trace/record.ts';
import type { Conclusion, MonitorCommand, RunMonitor } from '../run-monitor.ts';
import { AGREEMENT_FACTS, type AgreementFact } from '../../algorithms/agreement/facts.ts';
import type { FaultBudget } from '../../checkers/fault-budget.ts';
import { roundsBudget } from './budget.ts';
import { getOrInsert } from '../../core/maps.ts';
import { isSynchronous } from '../../algorithms/agreement/protocol.ts';
import { MASTER_FACTS } from '../../trace/facts.ts';
import type { Agrees } from './history.ts';
import type { Json } from '../../core/json.ts';

export class RoundsMonitor implements RunMonitor {
  readonly awaited = 'to decide';
  readonly endsAt = millis(Infinity);
  readonly budget: FaultBudget;
  readonly quorum: number;
  readonly isTimeless: boolean;
  readonly #oracle: Oracle | undefined;
  readonly #undecided: Set<NodeId>;
  /** Live nodes that gave up at `maxRounds`. They can still decide if the master announces a stop round. */
  readonly #exhausted = new Set<NodeId>();

  #failure: string | undefined;

  constructor(plan: RoundPlan, agrees: Agrees) {
    this.budget = roundsBudget(plan);
    this.quorum = roundQuorum(plan);
    this.isTimeless = !isSynchronous(plan);
    this.#oracle = plan.stop === 'master' ? new Oracle(plan, agrees) : undefined;
    this.#undecided = new Set(plan.ids.filter((id) => !this.budget.byzantine.includes(id)));
  }

  /**
   * The live honest nodes that can still decide. The run waits for these nodes. A node that gave up at `maxRounds` is
   * added back when the master announces a stop round, because the node can then decide. This matters for a node that
   * never has to wait for its peers, because it finishes all its rounds before the announcement arrives.
   */
  get unfinished(): ReadonlySet<NodeId> {
    return this.#undecided;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get conclusion(): Conclusion {
    if (this.#failure !== undefined) return { cause: this.#failure };
    const size = [...this.#exhausted].filter((id) => !this.budget.byzantine.includes(id)).length;
    if (size === 0) return { cause: 'all surviving nodes decided' };
    const nodes = count(size, 'node');
    return { cause: `${nodes} reached the round limit without deciding` };
  }

  /** @returns the command that tells the nodes to decide. It's returned at most once per run. */
  observe(record: TraceRecord): MonitorCommand | undefined {
    const { node, kind } = record;
    if (kind === 'threw') {
      // End the run by clearing the undecided nodes. Once a custom rule has thrown, there is nothing more to learn.
      this.#failure ??= `your code threw an error on ${node}`;
      this.#undecided.clear();
      return undefined;
    }
    if (kind === 'decide' || kind === 'crash') this.#forget(node);
    if (kind === 'exhausted') {
      this.#exhausted.add(node);
      if (this.#oracle?.stopRound === undefined) this.#undecided.delete(node);
    }
    return this.#consult((oracle) => {
      if (kind === 'crash') oracle.gone(node);
      else oracle.observe(record);
    });
  }

  observeMaster(record: TraceRecord): void {
    const fact = MASTER_FACTS.read(record);
    if (fact?.kind === 'fault' && fact.action.kind === 'crash')
      for (const id of fact.nodes) this.#oracle?.dying.add(id);
  }

  isHeldUpBy(ids: readonly NodeId[]): boolean {
    return this.#oracle?.isHeldUpBy(ids) === true;
  }

  nodeDied(id: NodeId, forNow: boolean): MonitorCommand | undefined {
    this.#oracle?.dying.delete(id);
    if (forNow) return undefined;
    this.#forget(id);
    return this.#consult((oracle) => oracle.gone(id));
  }

  nodeRestarted(): MonitorCommand | undefined {
    return stopOrder(this.#oracle?.stopRound);
  }

  #consult(update: (oracle: Oracle) => void): MonitorCommand | undefined {
    if (this.#oracle === undefined || this.#oracle.stopRound !== undefined) return undefined;
    update(this.#oracle);
    if (this.#oracle.stopRound !== undefined) {
      for (const id of this.#exhausted) this.#undecided.add(id);
    }
    return stopOrder(this.#oracle.stopRound);
  }

  #forget(id: NodeId): void {
    this.#undecided.delete(id);
    this.#exhausted.delete(id);
  }
}

function roundQuorum(plan: RoundPlan): number {
  return isSynchronous(plan) ? 1 : plan.ids.length - plan.f;
}

function stopOrder(round: number | undefined): MonitorCommand | undefined {
  if (round === undefined) return undefined;
  return {
    fact: { kind: 'stop', round } satisfies AgreementFact,
    command: STOP_COMMAND,
    args: { round },
  };
}

/**
 * Implements `stop: master` by finding the first round in which all live honest nodes are within epsilon of each other.
 * The oracle has a global view that no node has, so it isn't a distributed protocol.
 */
export class Oracle {
  /** The nodes that a fault is crashing right now. They're reported one at a time, and the order must not matter. */
  readonly dying = new Set<NodeId>();
  /** A lone survivor always agrees with itself, which proves nothing if it's stuck waiting for a quorum. */
  readonly #needsTwo: boolean;
  readonly #living: Set<NodeId>;
  readonly #values = new Map<number, Map<NodeId, Json>>();
  readonly #agrees: Agrees;
  #round = 0;
  #stopRound: number | undefined;

  constructor(plan: RoundPlan, agrees: Agrees) {
    this.#living = new Set(plan.ids.filter((id) => !byzantineNodesOf(plan).includes(id)));
    this.#needsTwo = roundQuorum(plan) > 1 && this.#living.size > 1;
    this.#agrees = agrees;
  }

  /** The round in which to stop, or undefined if it isn't known yet. */
  get stopRound(): number | undefined {
    return this.#stopRound;
  }

  observe(record: TraceRecord): void {
    const fact = AGREEMENT_FACTS.read(record);
    if (fact?.kind !== 'round') return;
    getOrInsert(this.#values, fact.round, () => new Map()).set(record.node, fact.value);
    this.#advance();
  }

  /** Stops waiting for a crashed node's values. */
  gone(id: NodeId): void {
    this.#living.delete(id);
    this.#advance();
  }

  /** Whether we're waiting for a value from one of these nodes, although all other nodes have converged. */
  isHeldUpBy(ids: readonly NodeId[]): boolean {
    const others = [...this.#living].filter((id) => !ids.includes(id));
    const awaited = [...this.#living].filter((id) => ids.includes(id));
    return (
      this.#stopRound === undefined &&
      this.#agreeIn(this.#round, awaited) === undefined &&
      [...this.#values.keys()].some((round) => this.#agreeIn(round, others) === true)
    );
  }

  #advance(): void {
    const survivors =
      this.#living.size - [...this.dying].filter((id) => this.#living.has(id)).length;
    if (this.#needsTwo && survivors === 1) return;
    while (this.#stopRound === undefined && this.#living.size > 0) {
      const agree = this.#agreeIn(this.#round, this.#living);
      if (agree === undefined) return;
      if (agree) this.#stopRound = this.#round;
      this.#values.delete(this.#round);
      this.#round += 1;
    }
  }

  /** @returns undefined if one of the nodes hasn't reached the round. */
  #agreeIn(round: number, ids: Iterable<NodeId>): boolean | undefined {
    const reported = this.#values.get(round);
    const values: Json[] = [];
    for (const id of ids) {
      const value = reported?.get(id);
      if (value === undefined) return undefined;
      values.push(value);
    }
    return this.#agrees(values);
  }
}
