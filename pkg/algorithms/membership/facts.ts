/** Trace events for the membership protocol. */
import { anyJson, declareFacts, type FactOf } from '../../wire/facts.ts';
import { asNodeId, asNumber, oneOf, optional } from '../../wire/schema.ts';

export const MEMBERSHIP_FACTS = declareFacts({
  /** The node's view of member `id` changed. */
  member: {
    id: asNodeId,
    state: oneOf('alive', 'suspect', 'dead', 'left'),
    incarnation: asNumber,
    info: optional(anyJson),
  },
  /** The node refuted a suspicion about itself. */
  refuted: { incarnation: asNumber },
  /** The node's local health score changed. */
  health: { score: asNumber },
});

export type MembershipFact<Kind = string> = FactOf<typeof MEMBERSHIP_FACTS, Kind>;
