/** Collects responses from several nodes until a deadline. */
import { LabError, errorCode } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Reply } from '../calls/method.ts';

interface ResponseCollectorOptions {
  /** Maps the peer ID of each expected node to its short ID. The collector takes ownership of this map. */
  readonly from: Map<NodeId, string>;
  /** The time at which to stop waiting. The next field, `timeoutMs`, is used only in error messages. */
  readonly deadline: number;
  readonly timeoutMs: number;
  /** Called once, with the errors and values keyed by short ID. */
  readonly reply: Reply;
}

export class ResponseCollector {
  readonly #options: ResponseCollectorOptions;
  readonly #sids: Map<NodeId, string>;
  readonly #awaited: Set<NodeId>;
  readonly #errors: Record<string, Error> = {};
  readonly #values: Record<string, unknown> = {};
  readonly #rejected = new Set<string>();
  #settled = false;

  /** Calls `reply` immediately if there are no nodes to wait for. */
  constructor(options: ResponseCollectorOptions) {
    this.#options = options;
    this.#sids = options.from;
    this.#awaited = new Set(options.from.keys());
    this.#settleIfComplete();
  }

  get settled(): boolean {
    return this.#settled;
  }

  /** The deadline, or Infinity once the collector has settled. */
  get deadline(): number {
    return this.#settled ? Infinity : this.#options.deadline;
  }

  /** Adds a node to wait for, unless it has already responded. */
  expect(id: NodeId, sid: string): void {
    if (Object.hasOwn(this.#values, sid) || this.#rejected.has(sid)) return;
    this.#sids.set(id, sid);
    this.#awaited.add(id);
  }

  /** Changes a node's ID. If `to` is undefined or already expected, just stops waiting for `from`. */
  rename(from: NodeId, to: NodeId | undefined): void {
    const sid = this.#sids.get(from);
    if (sid === undefined || this.#settled) return;
    this.#sids.delete(from);
    this.#awaited.delete(from);
    if (to !== undefined && !this.#sids.has(to)) this.expect(to, sid);
    this.#settleIfComplete();
  }

  /** Records a node's response, even if the node was already reported as lost. */
  accept(id: NodeId, value: unknown): void {
    const sid = this.#sids.get(id);
    if (sid === undefined || this.#settled) return;
    Reflect.deleteProperty(this.#errors, sid);
    this.#values[sid] = value;
    this.#awaited.delete(id);
    this.#settleIfComplete();
  }

  /** Records a failure that a node reported. Later responses from that node are ignored. */
  reject(id: NodeId, error: Error): void {
    const sid = this.#sids.get(id);
    if (sid === undefined || this.#settled) return;
    // A restarted node skips a message that its earlier process may have run.
    if (Object.hasOwn(this.#values, sid) && errorCode(error) === 'ERR_NOT_RUNNING') return;
    Reflect.deleteProperty(this.#values, sid);
    this.#rejected.add(sid);
    this.#errors[sid] = error;
    this.#sids.delete(id);
    this.#awaited.delete(id);
    this.#settleIfComplete();
  }

  /** Records an error for a node that isn't going to respond. */
  fail(id: NodeId, code: string, reason: string): void {
    const sid = this.#sids.get(id);
    if (sid === undefined || !this.#awaited.delete(id)) return;
    this.#errors[sid] = new LabError(code, `${sid}: ${reason}`);
    this.#settleIfComplete();
  }

  /** Records an error for every node that hasn't responded yet. */
  failAll(code: string, reason: string): void {
    for (const id of this.#awaited) this.fail(id, code, reason);
  }

  expire(now: number): void {
    const { deadline, timeoutMs } = this.#options;
    if (deadline <= now)
      this.failAll('ERR_TIMEOUT', `The node didn't respond within ${timeoutMs} ms.`);
  }

  #settleIfComplete(): void {
    if (this.#settled || this.#awaited.size > 0) return;
    this.#settled = true;
    this.#options.reply(this.#errors, this.#values);
  }
}
