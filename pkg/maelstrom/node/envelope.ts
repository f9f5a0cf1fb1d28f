/** Wraps a message body for the host. `kind` is set to the body's type, so that the host can count messages by type. */
import { isPayload } from '../../algorithms/gossip/rumor.ts';
import { isBody, type Body } from '../message.ts';
import { isRecord } from '../../core/json.ts';

export interface Envelope {
  readonly kind: string;
  readonly body: Body;
}

export function envelope(body: Body): Envelope {
  return { kind: body.type, body };
}

/** Parses an incoming envelope. Returns undefined if it's malformed. */
export function parseEnvelope(message: unknown): Envelope | undefined {
  const body = isRecord(message) ? message['body'] : undefined;
  return isPayload(body) && isRecord(body) && isBody(body) ? envelope(body) : undefined;
}
