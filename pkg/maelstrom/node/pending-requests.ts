/**
 * The calls of a node that have no answer yet. A call ends with its first answer or at its deadline. So calls
 * to a peer that never answers do not accumulate.
 *
 * Until then a request may be repeated with the same number. So a call with retries must be idempotent, and
 * any of its answers counts.
 */
import type { NodeId } from '../../core/ids.ts';
import { RequestTable } from '../../core/request-table.ts';
import type { Body } from '../message.ts';

/**
 * The result of a call: the body of the answer, or the code and text of an error. The code is 0 at the
 * deadline.
 */
export type Answer =
  | { readonly ok: true; readonly body: Body }
  | { readonly ok: false; readonly code: number; readonly text: string };

export interface CallLimits {
  /** The call fails when no answer has arrived after this many ms. */
  readonly deadlineMs?: number;
  /** The request is repeated after this many ms; absent: never. */
  readonly retryMs?: number;
}

interface OpenCall {
  readonly to: NodeId;
  readonly request: Body;
  readonly endsAt: number;
  readonly retryMs: number;
  readonly done: (answer: Answer) => void;
}

/** The time-out of Maelstrom's own clients. */
const DEADLINE_MS = 5000;

export class PendingRequests extends RequestTable<OpenCall> {
  begin(
    to: NodeId,
    body: Body,
    done: OpenCall['done'],
    { deadlineMs = DEADLINE_MS, retryMs = Infinity, now }: CallLimits & { readonly now: number },
  ): OpenCall & { readonly id: number } {
    const id = this.nextId();
    const call = { to, request: { ...body, msg_id: id }, endsAt: now + deadlineMs, retryMs, done };
    this.open(id, call);
    return { id, ...call };
  }
}
