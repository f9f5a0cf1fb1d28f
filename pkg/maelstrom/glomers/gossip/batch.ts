/**
 * The only kind of message between gossiping nodes. Maelstrom counts messages, so a batch combines several messages of
 * the gossip engine. It may also carry its sender's digest.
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
  /** The sender's digest: the ids of all its rumors, including those in this batch. Empty if it was left out. */
  readonly has: readonly IdSpan[];
  /** The role of the batch in a round (`hub-strategy.ts`); absent outside of rounds. */
  readonly round?: RoundRole | undefined;
}

/**
 * `collect`: from a node to the hub, which forwards its rumors. `spread`: from the hub to all nodes. `answer`: like
 * `spread`, but to a node whose `collect` the hub has received.
 */
export type RoundRole = (typeof ROUND_ROLES)[number];
const ROUND_ROLES = ['collect', 'spread', 'answer'] as const;

/** The most messages in one batch. */
const MESSAGES_MAX = 100_000;

export function gossipBatchBody({ messages, has, round }: GossipBatch): Body {
  return {
    type: GOSSIP_BATCH_TYPE,
    messages: messages.map(messageToJson),
    ...(has.length === 0 ? {} : { has: spansToJson(has) }),
    ...(round === undefined ? {} : { round }),
  };
}

/**
 * Parses an incoming batch.
 * @throws {LabError} `ERR_BAD_SHAPE`.
 */
export function asGossipBatch({ messages, has = [], round }: Body): GossipBatch {
  return {
    messages: asArray(messages, 'messages', MESSAGES_MAX).map((message) => {
      const parsed = parseReliableMessage(message);
      if (parsed === undefined) throw badShape(message, 'messages', 'messages of the gossip');
      return parsed;
    }),
    // The digest may cover any number of ids: the engine does not enumerate those that it has received without a gap,
    // or its own.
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
