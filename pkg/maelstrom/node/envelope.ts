/**
 * A message in the form that a node's host transports: the body, with its type as the `kind` under which the host
 * counts it. The host adds the addresses.
 */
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

/**
 * Parses an incoming envelope.
 * @returns undefined when it has another shape.
 */
export function parseEnvelope(message: unknown): Envelope | undefined {
  const body = isRecord(message) ? message['body'] : undefined;
  return isPayload(body) && isRecord(body) && isBody(body) ? envelope(body) : undefined;
}
