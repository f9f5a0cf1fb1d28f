/**
 * The messages shared by the protocols that send rumors one by one.
 *
 * | kind    | meaning                                           | sent                               |
 * | ------- | ------------------------------------------------- | ---------------------------------- |
 * | `rumor` | a rumor; the only kind with a payload             | to peers that the protocol chooses |
 * | `heard` | I have it; `fresh` shows whether it was new to me | in reply to `rumor`                |
 *
 * Both are idempotent. A user-defined mode sends rumors, and messages of its own.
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

/** The most hops that a message may claim. */
const HOPS_MAX = 1_000_000;

export const aRumorId = that(
  (id): id is RumorId => parseRumorId(id) !== undefined,
  'the id of a rumor',
);
const aPayload = that(isPayload, 'plain data');

/** The fields of a rumor, in every protocol. */
export const rumorFields = { id: aRumorId, hops: integer({ max: HOPS_MAX }), payload: aPayload };
/** `fresh`: the rumor was new to the sender of this reply. */
export const heardFields = { id: aRumorId, fresh: asBoolean };

const rumorMessage = messages({ rumor: rumorFields });
export type RumorMessage = TypeOf<typeof rumorMessage>;
export type HeardMessage = MessageOf<{ heard: typeof heardFields }>;

/** A message that only a user-defined mode understands. `kind` is used for counting, and is never `rumor`. */
export interface OwnMessage {
  readonly kind: string;
  readonly body: Json;
}

/** Parses a rumor or any other message of a user-defined mode. */
export const parseOwnMessage = tryParse((value, path): RumorMessage | OwnMessage => {
  const { kind, body } = asRecord(value, path);
  if (kind === 'rumor') return rumorMessage(value, path);
  return { kind: asString(kind, 'kind', Infinity), body: aPayload(body, 'body') };
});
