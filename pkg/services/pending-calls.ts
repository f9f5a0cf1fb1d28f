/**
 * Calls that wait for an answer. Each ends exactly once: with the answer, a timeout, or the death of the
 * peer.
 */
import { LabError } from '../core/errors.ts';
import { millis, type Millis, type NodeId } from '../core/ids.ts';
import { getOrInsert } from '../core/maps.ts';
import { RequestTable } from '../core/request-table.ts';
import type { CallTarget } from './message.ts';
import { addressText, type NodeInfo } from './node-info.ts';
import type { Reply } from './method.ts';

interface PendingCall {
  readonly node: NodeInfo;
  readonly target: CallTarget;
  readonly timeoutMs: Millis;
  readonly deadline: Millis;
  readonly reply: Reply;
}

/** First call numbers stay below this, so that V8 keeps the numbers as small integers. */
const FIRST_ID_LIMIT = 2 ** 30;

export class PendingCalls {
  readonly #peers = new Map<NodeId, RequestTable<PendingCall>>();
  readonly #firstId: number;

  /** @param epoch Determines the first call number, so that responses to an earlier process match no call. */
  constructor(epoch: number) {
    this.#firstId = 1 + (epoch % FIRST_ID_LIMIT);
  }

  /** The number of calls that wait for an answer. O(peers). */
  get size(): number {
    let size = 0;
    for (const pending of this.#peers.values()) size += pending.size;
    return size;
  }

  /** The first deadline; undefined when there are no calls. O(size). */
  get nextDeadline(): Millis | undefined {
    let next = Infinity;
    for (const pending of this.#peers.values()) {
      for (const { deadline } of pending.values()) next = Math.min(next, deadline);
    }
    return next === Infinity ? undefined : millis(next);
  }

  /** The last deadline of the pending calls to a peer; 0 when there are none. O(calls). */
  lastDeadline(peer: NodeId): number {
    let last = 0;
    for (const { deadline } of this.#peers.get(peer)?.values() ?? []) {
      last = Math.max(last, deadline);
    }
    return last;
  }

  /** The number of the next call to a peer. */
  nextId(to: NodeId): number {
    return this.#tableOf(to).nextId();
  }

  has(to: NodeId, id: number): boolean {
    return this.#peers.get(to)?.get(id) !== undefined;
  }

  /** Waits for the answer to call `id` of that peer. */
  open(to: NodeId, id: number, call: PendingCall): void {
    this.#tableOf(to).open(id, call);
  }

  /**
   * An answer has arrived.
   * @returns false when no call waits for it, because it is late or was never requested.
   */
  settle(from: NodeId, id: number, answer: Parameters<Reply>): boolean {
    const call = this.take(from, id);
    if (call === undefined) return false;
    call.reply(...answer);
    return true;
  }

  /**
   * Stops waiting for the answer to a call.
   * @returns the call; undefined if it has already ended.
   */
  take(to: NodeId, id: number): PendingCall | undefined {
    return this.#peers.get(to)?.take(id);
  }

  /** Fails all calls whose deadline has passed, by at least the grace of their peer. O(size). */
  expire(now: Millis, graceMsOf: (peer: NodeId) => number = () => 0): void {
    for (const [to, pending] of this.#peers) {
      const graceMs = graceMsOf(to);
      for (const [id, call] of pending.entries()) {
        const { deadline, timeoutMs } = call;
        if (deadline + graceMs > now) continue;
        const text = `${describeCall(call)} gave no answer within ${timeoutMs} ms; a method answers by its callback, or by what it returns`;
        this.settle(to, id, [new LabError('ERR_TIMEOUT', text)]);
      }
    }
  }

  /** A peer will not answer any more: fails all calls to it, except those with the numbers in `spared`. */
  failPeer(peer: NodeId, reason: string, spared: readonly unknown[] = []): void {
    const sparedIds = new Set(spared);
    for (const [id, call] of this.#peers.get(peer)?.entries() ?? []) {
      if (sparedIds.has(id)) continue;
      this.settle(peer, id, [new LabError('ERR_UNREACHABLE', `${describeCall(call)}: ${reason}`)]);
    }
  }

  /** This node has stopped: fails all calls. */
  failAll(): void {
    for (const [to, pending] of this.#peers) {
      for (const [id, call] of pending.entries()) {
        const text = `${describeCall(call)}: this node has stopped`;
        this.settle(to, id, [new LabError('ERR_STOPPED', text)]);
      }
    }
  }

  #tableOf(peer: NodeId): RequestTable<PendingCall> {
    return getOrInsert(this.#peers, peer, () => new RequestTable(this.#firstId));
  }
}

/** The call as text, for messages: `status.get on 127.0.0.1:8080`. */
function describeCall({ target: { service, method }, node }: PendingCall): string {
  return `${service}.${method} on ${addressText(node)}`;
}
