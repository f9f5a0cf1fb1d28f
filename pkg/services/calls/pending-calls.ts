/** Tracks calls that await a response. Each call settles once: on a response, a timeout, or the loss of the peer. */
import { LabError } from '../../core/errors.ts';
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import { getOrInsert } from '../../core/maps.ts';
import { RequestTable } from '../../core/request-table.ts';
import type { CallTarget } from '../message.ts';
import type { NodeInfo } from '../node-info.ts';
import type { Reply } from './method.ts';
import { addressText } from '../../core/ip.ts';

interface PendingCall {
  readonly node: NodeInfo;
  readonly target: CallTarget;
  readonly timeoutMs: Millis;
  readonly deadline: Millis;
  readonly reply: Reply;
}

/** Initial call IDs stay below this limit so that V8 can represent them as small integers. */
const FIRST_ID_LIMIT = 2 ** 30;

export class PendingCalls {
  readonly #peers = new Map<NodeId, RequestTable<PendingCall>>();
  readonly #firstId: number;

  /** @param epoch Determines the first call ID, so that responses meant for an earlier process don't match any call. */
  constructor(epoch: number) {
    this.#firstId = 1 + (epoch % FIRST_ID_LIMIT);
  }

  /** The number of pending calls. O(peers). */
  get size(): number {
    let size = 0;
    for (const pending of this.#peers.values()) size += pending.size;
    return size;
  }

  /** The earliest deadline, or undefined if no calls are pending. O(size). */
  get nextDeadline(): Millis | undefined {
    let next = Infinity;
    for (const pending of this.#peers.values()) {
      for (const { deadline } of pending.values()) next = Math.min(next, deadline);
    }
    return next === Infinity ? undefined : millis(next);
  }

  /** Returns the latest deadline among the pending calls to a peer, or 0 if there are none. O(calls). */
  lastDeadline(peer: NodeId): number {
    let last = 0;
    for (const { deadline } of this.#peers.get(peer)?.values() ?? []) {
      last = Math.max(last, deadline);
    }
    return last;
  }

  /** Returns the ID for the next call to a peer. */
  nextId(to: NodeId): number {
    return this.#tableOf(to).nextId();
  }

  has(to: NodeId, id: number): boolean {
    return this.#peers.get(to)?.get(id) !== undefined;
  }

  /** Starts waiting for the peer's response to call `id`. */
  open(to: NodeId, id: number, call: PendingCall): void {
    this.#tableOf(to).open(id, call);
  }

  /** Completes a call with its response. Returns false if the response is late or was never requested. */
  settle(from: NodeId, id: number, answer: Parameters<Reply>): boolean {
    const call = this.take(from, id);
    if (call === undefined) return false;
    call.reply(...answer);
    return true;
  }

  /** Removes and returns a pending call. Returns undefined if the call has already settled. */
  take(to: NodeId, id: number): PendingCall | undefined {
    return this.#peers.get(to)?.take(id);
  }

  /** Fails every call that is past its deadline by at least its peer's grace period. O(size). */
  expire(now: Millis, graceMsOf: (peer: NodeId) => number = () => 0): void {
    for (const [to, pending] of this.#peers) {
      const graceMs = graceMsOf(to);
      for (const [id, call] of pending.entries()) {
        const { deadline, timeoutMs } = call;
        if (deadline + graceMs > now) continue;
        const text = `${describeCall(call)} didn't respond within ${timeoutMs} ms. If the method has a callback, make sure that it's called. If that parameter holds data instead, add "callbacks: false" to its service.`;
        this.settle(to, id, [new LabError('ERR_TIMEOUT', text)]);
      }
    }
  }

  /** Fails all calls to a lost peer, except those whose IDs are in `spared`. */
  failPeer(peer: NodeId, reason: string, spared: readonly unknown[] = []): void {
    const sparedIds = new Set(spared);
    for (const [id, call] of this.#peers.get(peer)?.entries() ?? []) {
      if (sparedIds.has(id)) continue;
      this.settle(peer, id, [
        new LabError('ERR_UNREACHABLE', `${describeCall(call)} failed: ${reason}`),
      ]);
    }
  }

  /** Fails all calls because this node has stopped. */
  failAll(): void {
    for (const [to, pending] of this.#peers) {
      for (const [id, call] of pending.entries()) {
        const text = `${describeCall(call)} failed because this node has stopped.`;
        this.settle(to, id, [new LabError('ERR_STOPPED', text)]);
      }
    }
  }

  #tableOf(peer: NodeId): RequestTable<PendingCall> {
    return getOrInsert(this.#peers, peer, () => new RequestTable(this.#firstId));
  }
}

/** Describes a call for error messages, such as `status.get on 127.0.0.1:8080`. */
function describeCall({ target: { service, method }, node }: PendingCall): string {
  return `${service}.${method} on ${addressText(node)}`;
}
