/**
 * Message types shared by the protocols that send rumors individually.
 *
 * | Message | Meaning                                            | Sent                            |
 * | ------- | -------------------------------------------------- | ------------------------------- |
 * | `rumor` | A rumor (the only message with a payload)          | To peers chosen by the protocol |
 * | `heard` | I have the rumor. `fresh` says whether it was new. | In reply to `rumor`             |
 *
 * Both messages are idempotent. A custom protocol sends `rumor` messages along with its own message types.
 */
import type { Json } from '../../core/json.ts';
import {
  tryParse,
  integer,
  messages,
  that,
  type MessageOf,
  type TypeOf,
  asBoolean,
  asRecord,
  asString,
} from '../../wire/schema.ts';
import { isPayload, parseRumorId, type RumorId } from './rumor.ts';

/** The highest hop count accepted in a message. */
const HOPS_MAX = 1_000_000;

export const aRumorId = that((id): id is RumorId => parseRumorId(id) !== undefined, 'a rumor ID');
export const aPayload = that(isPayload, 'a JSON value');

/** The rumor fields that all protocols share. */
export const rumorFields = { id: aRumorId, hops: integer({ max: HOPS_MAX }), payload: aPayload };
/** `fresh` is true if the rumor was new to the node that sent this reply. */
export const heardFields = { id: aRumorId, fresh: asBoolean };

const rumorMessage = messages({ rumor: rumorFields });
export type RumorMessage = TypeOf<typeof rumorMessage>;
export type HeardMessage = MessageOf<{ heard: typeof heardFields }>;

/** A message defined by a custom protocol. `kind` is used to count messages by type, and is never `rumor`. */
export interface CustomMessage {
  readonly kind: string;
  readonly body: Json;
}

/** Parses a custom protocol's message, which is either a rumor or one of the protocol's own types. */
export const parseCustomMessage = tryParse((value, path): RumorMessage | CustomMessage => {
  const { kind, body } = asRecord(value, path);
  if (kind === 'rumor') return rumorMessage(value, path);
  return { kind: asString(kind, 'kind', Infinity), body: aPayload(body, 'body') };
});
