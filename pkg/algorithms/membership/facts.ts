/** The facts that membership writes into the trace. */
import { anyJson, declareFacts, type FactOf } from '../../wire/facts.ts';
import { asNodeId, asNumber, oneOf, optional } from '../../wire/schema.ts';

export const MEMBERSHIP_FACTS = declareFacts({
  /** How the node sees the node `id` from now on. */
  member: {
    id: asNodeId,
    state: oneOf('alive', 'suspect', 'dead', 'left'),
    incarnation: asNumber,
    info: optional(anyJson),
  },
  /** It has refuted a suspicion about itself. */
  refuted: { incarnation: asNumber },
  /** Its local health score has changed. */
  health: { score: asNumber },
});

export type MembershipFact<Kind = string> = FactOf<typeof MEMBERSHIP_FACTS, Kind>;
