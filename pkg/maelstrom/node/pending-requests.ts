/**
 * The calls of a node that still wait for a reply. A call ends with its first reply or at its deadline, so calls to a
 * peer that never replies do not accumulate.
 *
 * Until then the request may be repeated with the same `msg_id`. So a call with retries must be idempotent, and a reply
 * to any of its attempts counts.
 */
import type { NodeId } from '../../core/ids.ts';
import { RequestTable } from '../../core/request-table.ts';
import type { Body } from '../message.ts';

/** The result of a call: the body of the reply, or the code and text of an error. A timeout has code 0. */
export type Answer =
  | { readonly ok: true; readonly body: Body }
  | { readonly ok: false; readonly code: number; readonly text: string };

export interface CallLimits {
  /** The call fails when no reply has arrived after this many ms. */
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

/** The timeout of Maelstrom's own clients. */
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
