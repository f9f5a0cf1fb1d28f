/** The envelope for gossip messages between nodes, which identifies the group and the protocol. */
import { parseSpecMessage, type SpecMessage } from '../../algorithms/gossip/mongering/spec.ts';
import {
  parseReliableMessage,
  type ReliableMessage,
} from '../../algorithms/gossip/reliable/reliable.ts';
import {
  anything,
  oneOf,
  optional,
  string,
  type MessageOf,
  asInteger,
  badShape,
} from '../../wire/schema.ts';
import { GID_MAX } from '../groups/groups.ts';

/** `reliable` reaches every node that isn't partitioned from the others. `spec` follows the course handout exactly. */
export const GROUP_GOSSIP_MODES = ['reliable', 'spec'] as const;
export type GroupGossipMode = (typeof GROUP_GOSSIP_MODES)[number];

/** A message from either protocol. */
export type GroupRumorMessage = SpecMessage | ReliableMessage;

export const gossipFields = {
  gid: string(GID_MAX),
  /** The protocol, chosen by the sender. Only that protocol understands the body. */
  mode: oneOf(...GROUP_GOSSIP_MODES),
  /** The send time according to the sender's clock. */
  sentAt: optional(asInteger),
  body: anything,
};
type GossipEnvelope = MessageOf<{ gossip: typeof gossipFields }>;

export interface GossipMessage extends GossipEnvelope {
  readonly body: GroupRumorMessage;
}

const PARSERS: Readonly<Record<GroupGossipMode, (body: unknown) => GroupRumorMessage | undefined>> =
  {
    reliable: parseReliableMessage,
    spec: parseSpecMessage,
  };

/** @throws {LabError} `ERR_BAD_SHAPE` if the body isn't a valid message for the protocol. */
export function asGossipMessage(envelope: GossipEnvelope): GossipMessage {
  const { mode } = envelope;
  const body = PARSERS[mode](envelope.body);
  if (body === undefined) throw badShape(envelope.body, 'body', `a ${mode} gossip message`);
  return { ...envelope, body };
}
