/**
 * The messages between nodes, clients and services: one JSON object per line. Source: Maelstrom,
 * `doc/protocol.md`.
 */
import type { BigJson } from './json.ts';

/** The payload: `type` determines the other keys. */
export interface Body {
  readonly type: string;
  /** Set by a sender that wants a reply; unique per sender. */
  readonly msg_id?: number;
  /** The `msg_id` of the request to which this is the reply. */
  readonly in_reply_to?: number;
  readonly [key: string]: BigJson | undefined;
}

/** An unchecked body: nodes may send each other anything. */
export interface AnyBody {
  readonly type?: BigJson;
  readonly msg_id?: BigJson;
  readonly in_reply_to?: BigJson;
  readonly [key: string]: BigJson | undefined;
}

/** A body with its addresses. Names of clients begin with `c`. */
export interface Message<B extends AnyBody = Body> {
  readonly src: string;
  readonly dest: string;
  readonly body: B;
}

export type AnyMessage = Message<AnyBody>;

/** Whether a body has the form that the programs of this project use. */
export function isBody(body: AnyBody): body is Body {
  const { type, msg_id: id, in_reply_to: inReplyTo } = body;
  return typeof type === 'string' && isOptionalInteger(id) && isOptionalInteger(inReplyTo);
}

function isOptionalInteger(value: BigJson | undefined): boolean {
  return value === undefined || Number.isSafeInteger(value);
}

/** Whether an endpoint is a client. Messages of clients have no latency, and are counted separately. */
export function isClient(endpoint: string): boolean {
  return endpoint.startsWith('c');
}

/** Whether a message comes from a client or goes to one. */
export function involvesClient({ src, dest }: Pick<AnyMessage, 'src' | 'dest'>): boolean {
  return isClient(src) || isClient(dest);
}

/** The fields that every body may have, whatever its type. */
export const HEADER_FIELDS: ReadonlySet<string> = new Set(['type', 'msg_id', 'in_reply_to']);
