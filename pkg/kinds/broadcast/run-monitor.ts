/** Tracks which nodes still have client requests to handle, and decides when a broadcast run is finished. */
import type { Millis, NodeId } from '../../core/ids.ts';
import type { BroadcastPlan } from '../../maelstrom/glomers/load/plan.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { durationElapsed, type Conclusion, type RunMonitor } from '../../experiment/run-monitor.ts';
import { FaultBudget } from '../../checkers/fault-budget.ts';

export class BroadcastMonitor implements RunMonitor {
  readonly awaited = 'to respond to client requests';
  readonly endsAt: Millis;
  readonly budget = FaultBudget.UNLIMITED;
  /** The number of outstanding operations per node. */
  readonly #unanswered: Map<NodeId, number>;
  readonly #unfinished: Set<NodeId>;

  constructor(plan: BroadcastPlan) {
    this.endsAt = plan.forMs;
    this.#unanswered = new Map(plan.ids.map((id) => [id, countOperations(plan, id)] as const));
    this.#unfinished = new Set(plan.ids);
  }

  get unfinished(): ReadonlySet<NodeId> {
    return this.#unfinished;
  }

  get conclusion(): Conclusion {
    if (this.#unfinished.size === 0) return { cause: 'all client requests completed' };
    return durationElapsed(this.endsAt);
  }

  observe({ node, kind }: TraceRecord): undefined {
    if (kind === 'crash') this.#stopAwaiting(node);
    const left = this.#unanswered.get(node);
    if (kind !== 'operation' || left === undefined) return;
    this.#unanswered.set(node, left - 1);
    if (left === 1) this.#unfinished.delete(node);
  }

  nodeDied(id: NodeId, forNow: boolean): undefined {
    if (!forNow) this.#stopAwaiting(id);
  }

  /** Does nothing, because a restarted node skips the requests that it missed and needs no extra time to catch up. */
  nodeRestarted(): undefined {}

  #stopAwaiting(id: NodeId): void {
    this.#unanswered.delete(id);
    this.#unfinished.delete(id);
  }
}

function countOperations({ operations }: BroadcastPlan, id: NodeId): number {
  return operations.filter(({ node }) => node === id).length;
}
