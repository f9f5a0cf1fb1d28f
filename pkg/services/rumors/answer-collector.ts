/** Collects the answers of several nodes until a deadline. */
import { LabError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Reply } from '../method.ts';

interface AnswerCollectorOptions {
  /**
   * The nodes that have to answer: short ids by peer id. The map is owned by this class from now on.
   */
  readonly from: Map<NodeId, string>;
  /** The deadline, and the length of the wait. */
  readonly deadline: number;
  readonly timeoutMs: number;
  /** Called once, with errors and values by short id. */
  readonly reply: Reply;
}

export class AnswerCollector {
  readonly #options: AnswerCollectorOptions;
  readonly #sids: Map<NodeId, string>;
  readonly #awaited: Set<NodeId>;
  readonly #errors: Record<string, Error> = {};
  readonly #values: Record<string, unknown> = {};
  #settled = false;

  /** `reply` may be called at once, if there are no nodes. */
  constructor(options: AnswerCollectorOptions) {
    this.#options = options;
    this.#sids = options.from;
    this.#awaited = new Set(options.from.keys());
    this.#settleIfComplete();
  }

  get settled(): boolean {
    return this.#settled;
  }

  /** The deadline; Infinity when the wait is over. */
  get deadline(): number {
    return this.#settled ? Infinity : this.#options.deadline;
  }

  /** Waits for one more node. */
  expect(id: NodeId, sid: string): void {
    this.#sids.set(id, sid);
    this.#awaited.add(id);
  }

  /** A node turned out to have another id. If `to` is undefined or already expected, the node is only dropped. */
  rename(from: NodeId, to: NodeId | undefined): void {
    const sid = this.#sids.get(from);
    if (sid === undefined || this.#settled) return;
    this.#sids.delete(from);
    this.#awaited.delete(from);
    if (to !== undefined && !this.#sids.has(to)) this.expect(to, sid);
    this.#settleIfComplete();
  }

  /** A node has answered, possibly after it was reported lost. */
  accept(id: NodeId, value: unknown): void {
    const sid = this.#sids.get(id);
    if (sid === undefined || this.#settled) return;
    Reflect.deleteProperty(this.#errors, sid);
    this.#values[sid] = value;
    this.#awaited.delete(id);
    this.#settleIfComplete();
  }

  /** A node has answered that it failed. Its later answers do not count. */
  reject(id: NodeId, error: Error): void {
    const sid = this.#sids.get(id);
    if (sid === undefined || this.#settled) return;
    this.#errors[sid] = error;
    this.#sids.delete(id);
    this.#awaited.delete(id);
    this.#settleIfComplete();
  }

  /** A node will not answer. */
  fail(id: NodeId, code: string, reason: string): void {
    const sid = this.#sids.get(id);
    if (sid === undefined || !this.#awaited.delete(id)) return;
    this.#errors[sid] = new LabError(code, `${sid}: ${reason}`);
    this.#settleIfComplete();
  }

  /** No more nodes will answer. */
  failAll(code: string, reason: string): void {
    for (const id of this.#awaited) this.fail(id, code, reason);
  }

  expire(now: number): void {
    const { deadline, timeoutMs } = this.#options;
    if (deadline <= now) this.failAll('ERR_TIMEOUT', `no answer within ${timeoutMs} ms`);
  }

  #settleIfComplete(): void {
    if (this.#settled || this.#awaited.size > 0) return;
    this.#settled = true;
    this.#options.reply(this.#errors, this.#values);
  }
}
