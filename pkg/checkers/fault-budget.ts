/** Determines which nodes count as faulty and how many are allowed. Used by the supervisor and by the checks. */
import type { NodeId } from '../core/ids.ts';
import { count, names } from '../core/wording.ts';

/** A node's crashes and restarts so far. */
export interface NodeFailures {
  readonly id: NodeId;
  readonly dead: boolean;
  /** The node is down, but a restart is in progress. */
  readonly isRestarting: boolean;
  readonly restarts: number;
  /** Whether the node crashed unexpectedly, rather than because of an injected fault. */
  readonly diedUnplanned: boolean;
}

/** The plan fields that define how many nodes can fail. Most experiment kinds have these fields. */
interface BudgetFields {
  readonly f: number;
  readonly liars: readonly NodeId[];
  /** Defaults to `liars`. */
  readonly byzantine?: readonly NodeId[];
  /** If set, a node still counts as faulty after it restarts. */
  readonly countsRestarts?: true;
  readonly outsideModel?: string;
  /** If set, each nonfaulty node can have up to f faulty in-neighbors. `speaksTo` lists each node's out-neighbors. */
  readonly fPer?: 'neighbourhood';
  readonly speaksTo?: Readonly<Record<string, readonly NodeId[]>>;
}

export class FaultBudget {
  /** For experiment kinds in which any number of nodes can fail. */
  static readonly UNLIMITED = new FaultBudget({ f: Infinity, liars: [] });

  readonly f: number;
  /** Nodes that forge messages or deliberately omit them. All of these nodes count against f. */
  readonly liars: readonly NodeId[];
  /** The subset of `liars` that is exempt from all checks. */
  readonly byzantine: readonly NodeId[];
  /** Why the guarantees don't apply, if the experiment is deliberately outside the fault model. */
  readonly outsideModel: string | undefined;
  readonly #countsRestarts: boolean;
  /** Each node's out-neighbors. Only set if f limits the number of faults per neighborhood. */
  readonly #receivers: BudgetFields['speaksTo'];

  constructor({
    f,
    liars,
    byzantine = liars,
    countsRestarts,
    outsideModel,
    fPer,
    speaksTo,
  }: BudgetFields) {
    this.#receivers = fPer === undefined ? undefined : speaksTo;
    this.f = f;
    this.liars = liars;
    this.byzantine = byzantine;
    this.outsideModel = outsideModel;
    this.#countsRestarts = countsRestarts === true;
  }

  /** Returns the nodes that count against f. A node counts once, no matter how many faults it has. */
  faultyAmong(nodes: readonly NodeFailures[]): readonly NodeId[] {
    const isFaulty = ({ id, dead, isRestarting, restarts }: NodeFailures): boolean =>
      this.liars.includes(id) ||
      (this.#countsRestarts ? dead || restarts > 0 : dead && !isRestarting);
    return nodes.filter(isFaulty).map(({ id }) => id);
  }

  /** Returns the number to compare with f: the total number of faulty nodes, or the maximum in any neighborhood. */
  countAmong(nodes: readonly NodeFailures[]): number {
    const faulty = this.faultyAmong(nodes);
    const receivers = this.#receivers;
    if (receivers === undefined) return faulty.length;
    const heard = new Map<NodeId, number>();
    for (const id of faulty.flatMap((sender) => receivers[sender] ?? []))
      if (!faulty.includes(id)) heard.set(id, (heard.get(id) ?? 0) + 1);
    return Math.max(0, ...heard.values());
  }

  /** Returns a clause that explains how unplanned crashes violated the fault limit, or undefined if they didn't. */
  excessAmong(nodes: readonly NodeFailures[]): string | undefined {
    const killed = nodes.filter(({ diedUnplanned }) => diedUnplanned).map(({ id }) => id);
    if (killed.length > 0 && this.#receivers !== undefined)
      return `${names(killed)} crashed unexpectedly, and the graph's fault tolerance was only checked for the nodes in faults.liars`;
    const faulty = killed.length === 0 ? 0 : this.faultyAmong(nodes).length;
    if (faulty <= this.f) return undefined;
    return `the total reached ${count(faulty, 'faulty node')} (limit: ${this.f}), including ${names(killed)}, which crashed unexpectedly`;
  }
}
