/**
 * A batch is the only type of message that gossiping nodes exchange. Maelstrom counts messages, so we pack several
 * gossip engine messages into each batch. A batch can also carry its sender's digest.
 */
import type { BigJson } from '../../json.ts';
import { asIdSpans, type IdSpan } from '../../../algorithms/gossip/reliable/id-spans.ts';
import {
  parseReliableMessage,
  type ReliableMessage,
} from '../../../algorithms/gossip/reliable/reliable.ts';
import { asArray, asOneOf, badShape } from '../../../wire/schema.ts';
import type { Body } from '../../message.ts';

export const GOSSIP_BATCH_TYPE = 'gossip';

export interface GossipBatch {
  readonly messages: readonly ReliableMessage[];
  /** The sender's digest: the IDs of all its rumors, including the ones in this batch. Empty if omitted. */
  readonly has: readonly IdSpan[];
  /** The batch's role in a round (see `hub-strategy.ts`). Omitted if the batch isn't part of a round. */
  readonly round?: RoundRole | undefined;
}

/**
 * A node sends a `collect` batch to the hub, and the hub forwards the rumors in it. The hub sends an `answer` batch to
 * each node that it received a `collect` batch from, and a `spread` batch to the other nodes.
 */
export type RoundRole = (typeof ROUND_ROLES)[number];
const ROUND_ROLES = ['collect', 'spread', 'answer'] as const;

/** The maximum number of messages per batch. */
const MESSAGES_MAX = 100_000;

export function gossipBatchBody({ messages, has, round }: GossipBatch): Body {
  return {
    type: GOSSIP_BATCH_TYPE,
    messages: messages.map(messageToJson),
    ...(has.length === 0 ? {} : { has: spansToJson(has) }),
    ...(round === undefined ? {} : { round }),
  };
}

/** Parses an incoming batch. @throws {LabError} `ERR_BAD_SHAPE` if it's malformed. */
export function asGossipBatch({ messages, has = [], round }: Body): GossipBatch {
  return {
    messages: asArray(messages, 'messages', MESSAGES_MAX).map((message) => {
      const parsed = parseReliableMessage(message);
      if (parsed === undefined) throw badShape(message, 'messages', 'gossip messages');
      return parsed;
    }),
    // Don't limit how many IDs the digest covers. A large digest is cheap to process, because IDs are stored as ranges
    // and the engine skips its own rumors and any that it has already received without gaps.
    has: asIdSpans(has, 'has', Number.MAX_SAFE_INTEGER),
    round: round === undefined ? undefined : asOneOf(round, 'round', ROUND_ROLES),
  };
}

function messageToJson(message: ReliableMessage): BigJson {
  if (message.kind === 'rumor') return { ...message, has: spansToJson(message.has) };
  if ('ids' in message) return { ...message, ids: spansToJson(message.ids) };
  return { ...message };
}

function spansToJson(spans: readonly IdSpan[]): BigJson {
  return spans.map(({ origin, runs }) => ({ origin, runs }));
}
