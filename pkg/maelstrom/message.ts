/** Messages between nodes, clients, and services, as one JSON object per line. Source: Maelstrom, `doc/protocol.md`. */
import type { BigJson } from './json.ts';

/** A message payload. Its `type` determines which other keys it has. */
export interface Body {
  readonly type: string;
  /** Set when the sender expects a response. Unique per sender. */
  readonly msg_id?: number;
  /** The `msg_id` of the request that this message responds to. */
  readonly in_reply_to?: number;
  readonly [key: string]: BigJson | undefined;
}

/** An unvalidated body. Nodes can send each other anything. */
export interface AnyBody {
  readonly type?: BigJson;
  readonly msg_id?: BigJson;
  readonly in_reply_to?: BigJson;
  readonly [key: string]: BigJson | undefined;
}

/** A body with its source and destination. Client names start with `c`. */
export interface Message<B extends AnyBody = Body> {
  readonly src: string;
  readonly dest: string;
  readonly body: B;
}

export type AnyMessage = Message<AnyBody>;

/** Whether a body has the shape that our own nodes expect. */
export function isBody(body: AnyBody): body is Body {
  const { type, msg_id: id, in_reply_to: inReplyTo } = body;
  return typeof type === 'string' && isOptionalInteger(id) && isOptionalInteger(inReplyTo);
}

function isOptionalInteger(value: BigJson | undefined): boolean {
  return value === undefined || Number.isSafeInteger(value);
}

/** Whether an endpoint is a client. Client messages have no latency and are counted separately. */
export function isClient(endpoint: string): boolean {
  return endpoint.startsWith('c');
}

/** Whether a message is to or from a client. */
export function involvesClient({ src, dest }: Pick<AnyMessage, 'src' | 'dest'>): boolean {
  return isClient(src) || isClient(dest);
}

/** The fields that any body can have, regardless of its type. */
export const HEADER_FIELDS: ReadonlySet<string> = new Set(['type', 'msg_id', 'in_reply_to']);
