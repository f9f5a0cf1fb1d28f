/**
 * Message types for reliable gossip. `ihave`, `graft`, and `prune` come from Plumtree.
 *
 * | Message  | Meaning                                                       | Sent to                               |
 * | -------- | ------------------------------------------------------------- | ------------------------------------- |
 * | `rumor`  | A rumor (the only message with a payload)                     | Children, all nodes, or a requester   |
 * | `offer`  | I have this large rumor, so request it now                    | Children                              |
 * | `ihave`  | I have these rumors, so request any that don't arrive         | Random peers, and roots if `direct`   |
 * | `graft`  | Send these rumors. If `adopt`, also make me your child.       | A peer that has them                  |
 * | `prune`  | Stop pushing this origin's rumors, because others are faster  | A peer that pushed duplicates         |
 * | `ack`    | I have these rumors that you published                        | Their origin                          |
 * | `ask`    | I published these rumors, so ack them or request them now     | Nodes whose acks are missing          |
 * | `sync`   | Send a digest if your count or checksum differs from mine     | One random peer                       |
 * | `digest` | These are the rumors in my store                              | The sender of a `sync` that differed  |
 *
 * All messages are idempotent, and can safely be lost, duplicated, or reordered.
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
    /** True if the rumor was pushed, and false if it was sent in response to a request. */
    pushed: asBoolean,
    /** Whether the root sends the rumor directly to every node. If so, other nodes only forward it on request. */
    direct: asBoolean,
    /** The IDs of other rumors that the sender has. If the receiver published one of them, its ID acts as an ack. */
    has: asIdSpans,
    payload: rumorFields.payload,
  },
  ihave: ids,
  ack: ids,
  ask: ids,
  digest: ids,
  graft: { ...ids, adopt: asBoolean },
  offer: { id: aRumorId, bytes: asInteger },
  prune: { origin: that(isOrigin, 'a rumor origin') },
  sync: { count: asInteger, sum: asInteger },
});
export type ReliableMessage = TypeOf<typeof reliableMessage>;
export type ReliableRumorMessage = Extract<ReliableMessage, { readonly kind: 'rumor' }>;

export const parseReliableMessage = tryParse(reliableMessage);
