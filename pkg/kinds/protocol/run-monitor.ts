/** Tracks when a run of a user's protocol is over: all nodes have decided, all requests are answered, or time is up. */
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import type { ProtocolPlan } from '../../user-code/plan.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { timeIsOver, type Conclusion, type RunMonitor } from '../../experiment/run-monitor.ts';
import { USER_CODE_FACTS } from '../../user-code/facts.ts';

export class ProtocolMonitor implements RunMonitor {
  readonly awaited: string;
  readonly endsAt: Millis;
  readonly faultyMax: number;
  readonly #plan: ProtocolPlan;
  readonly #unfinished: Set<NodeId>;
  /** The unanswered requests by id, each with the node that must answer it. */
  readonly #unanswered: Map<number, NodeId>;
  /** The ids of the requests that nodes have received. */
  readonly #received = new Set<number>();
  /** The cause of the end, once the user's code has thrown. */
  #threw: string | undefined;
  #hasLostRequests = false;
  readonly #answerDeadline: number;

  constructor(plan: ProtocolPlan) {
    const { ids, liars, requests, until, forMs, answerMs, calmMs, f } = plan;
    this.#plan = plan;
    this.awaited = until === 'decided' ? 'to decide' : 'to answer';
    // Any answer after this time is late. Twice `answerMs`, because a fault may begin later than planned.
    this.#answerDeadline = answerMs === undefined ? Infinity : calmMs + 2 * answerMs;
    this.endsAt = millis(forMs ?? this.#answerDeadline);
    this.faultyMax = f;
    const honest = ids.filter((id) => !liars.includes(id));
    const open = requests.filter(({ node }) => honest.includes(node));
    this.#unanswered = new Map(open.map(({ id, node }) => [id, node]));
    this.#unfinished = new Set(
      until === 'decided' || forMs !== undefined ? honest : this.#unanswered.values(),
    );
  }

  get unfinished(): ReadonlySet<NodeId> {
    return this.#unfinished;
  }

  get conclusion(): Conclusion {
    const { forMs, until } = this.#plan;
    if (this.#threw !== undefined) return { cause: this.#threw };
    if (forMs !== undefined) return timeIsOver(forMs);
    if (this.#unfinished.size > 0) return timeIsOver(this.#answerDeadline);
    if (until === 'decided') return { cause: 'every surviving node had decided' };
    return {
      cause: this.#hasLostRequests
        ? 'every request was answered or lost'
        : 'every request was answered',
    };
  }

  observe(record: TraceRecord): undefined {
    const { node, kind } = record;
    if (kind === 'threw') {
      // The run cannot test the protocol once a node has failed in it.
      this.#threw ??= `your protocol threw an error on ${node}`;
      this.#unfinished.clear();
    }
    if (kind === 'crash') {
      this.#stopAwaiting(node);
    }
    if (this.#plan.forMs !== undefined) return;
    const fact = USER_CODE_FACTS.read(record);
    if (fact?.kind === 'request') this.#received.add(fact.id);
    if (fact?.kind === 'resume' && this.#plan.until === 'answered') {
      this.#dropLostRequests(node, fact.since ?? record.at);
    }
    if (kind === 'decide' && this.#plan.until === 'decided') this.#unfinished.delete(node);
    if (fact?.kind === 'answer' && this.#plan.until === 'answered') {
      this.#unanswered.delete(Number(fact.id));
      this.#finishIdleNodes();
    }
  }

  nodeDied(id: NodeId, forNow: boolean): undefined {
    if (!forNow) this.#stopAwaiting(id);
  }

  nodeRestarted(): undefined {}

  #stopAwaiting(id: NodeId): void {
    this.#unfinished.delete(id);
    for (const [request, node] of this.#unanswered) if (node === id) this.#lose(request);
  }

  /** A restart loses the requests that the old process had received, and those sent while the node was down. */
  #dropLostRequests(id: NodeId, since: number): void {
    for (const { id: request, atMs } of this.#plan.requests) {
      if (this.#unanswered.get(request) !== id) continue;
      if (this.#received.has(request) || atMs < since) this.#lose(request);
    }
    this.#finishIdleNodes();
  }

  #lose(request: number): void {
    this.#unanswered.delete(request);
    this.#hasLostRequests = true;
  }

  /** Marks the nodes that have no unanswered request as finished. */
  #finishIdleNodes(): void {
    const idle = new Set(this.#unfinished);
    for (const id of this.#unanswered.values()) if (idle.delete(id) && idle.size === 0) return;
    for (const id of idle) this.#unfinished.delete(id);
  }
}
