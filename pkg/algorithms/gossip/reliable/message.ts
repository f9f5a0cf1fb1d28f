/**
 * The messages of reliable gossip. `ihave`, `graft` and `prune` are those of Plumtree.
 *
 * | kind     | meaning                                                        | sent to                           |
 * | -------- | -------------------------------------------------------------- | --------------------------------- |
 * | `rumor`  | a rumor; the only kind that carries a payload                  | children or all; nodes that asked |
 * | `offer`  | I have this large rumor: request it now                        | children                          |
 * | `ihave`  | I have these: request them if they do not arrive by themselves | random peers; roots, if `direct`  |
 * | `graft`  | send me these; with `adopt`, also later rumors of their roots  | a peer that has them              |
 * | `prune`  | stop pushing this origin's rumors: others are faster           | a peer that pushed duplicates     |
 * | `ack`    | I have these, which you started                                | their origin                      |
 * | `ask`    | I started these: acknowledge them, or request them now         | nodes whose acks are missing      |
 * | `sync`   | my store's count and checksum: send a digest if yours differ   | one random peer                   |
 * | `digest` | I store these                                                  | the sender of a different `sync`  |
 *
 * All are idempotent, and may be lost, duplicated and reordered.
 */
import {
  tryParse,
  messages,
  that,
  type TypeOf,
  asBoolean,
  asInteger,
  asNodeId,
} from '../../../wire/schema.ts';
import { aRumorId, rumorFields } from '../message.ts';
import { isOrigin } from '../rumor.ts';
import { asIdSpans } from './id-spans.ts';

const ids = { ids: asIdSpans };

const reliableMessage = messages({
  rumor: {
    id: rumorFields.id,
    /** The node where the rumor started, which expects an ack. */
    root: asNodeId,
    hops: rumorFields.hops,
    /** The time since the rumor started, in ms. */
    ageMs: asInteger,
    /** Whether the rumor was pushed, and not sent in reply to a request. */
    pushed: asBoolean,
    /** Whether the root sends the rumor to all nodes itself, so that others forward it only on request. */
    direct: asBoolean,
    /** Other rumors that the sender has: a piggybacked announcement, which also serves as an ack to their origins. */
    has: asIdSpans,
    payload: rumorFields.payload,
  },
  ihave: ids,
  ack: ids,
  ask: ids,
  digest: ids,
  graft: { ...ids, adopt: asBoolean },
  offer: { id: aRumorId, bytes: asInteger },
  prune: { origin: that(isOrigin, 'an origin of rumors') },
  sync: { count: asInteger, sum: asInteger },
});
export type ReliableMessage = TypeOf<typeof reliableMessage>;
export type ReliableRumorMessage = Extract<ReliableMessage, { readonly kind: 'rumor' }>;

export const parseReliableMessage = tryParse(reliableMessage);
