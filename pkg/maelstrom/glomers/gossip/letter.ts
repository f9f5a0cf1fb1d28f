/**
 * The messages between nodes of a challenge. A letter combines several messages of the gossip protocol, as
 * the number of messages counts, and may list what its sender has.
 */
import type { Json } from '../../json.ts';
import { asIdSpans, type IdSpan } from '../../../gossip/reliable/id-spans.ts';
import { parseReliableMessage, type ReliableMessage } from '../../../gossip/reliable/reliable.ts';
import { asArray, asOneOf, badShape } from '../../../wire/shape.ts';
import type { Body } from '../../message.ts';

export const GOSSIP_BATCH_TYPE = 'gossip';

export interface GossipBatch {
  readonly messages: readonly ReliableMessage[];
  /** All that the sender has, including the content of this letter; empty when it does not tell. */
  readonly has: readonly IdSpan[];
  /** The role of the letter in a round (`rounds.ts`); absent outside of rounds. */
  readonly round?: RoundRole | undefined;
}

/**
 * `collect`: to the hub, which forwards it. `spread`: from the hub to all. `answer`: the same, to a node
 * whose letter the hub has received.
 */
export type RoundRole = (typeof ROUND_ROLES)[number];
const ROUND_ROLES = ['collect', 'spread', 'answer'] as const;

/** The most messages in one letter. */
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
 * Parses an incoming letter.
 * @throws {LabError} `ERR_BAD_SHAPE`.
 */
export function asGossipBatch({ messages, has = [], round }: Body): GossipBatch {
  return {
    messages: asArray(messages, 'messages', MESSAGES_MAX).map((message) => {
      const parsed = parseReliableMessage(message);
      if (parsed === undefined) throw badShape(message, 'messages', 'messages of the gossip');
      return parsed;
    }),
    // The list may be long, as ids received without a gap and the node's own ids are not read one by one.
    has: asIdSpans(has, 'has', Number.MAX_SAFE_INTEGER),
    round: round === undefined ? undefined : asOneOf(round, 'round', ROUND_ROLES),
  };
}

function messageToJson(message: ReliableMessage): Json {
  if (message.kind === 'rumor') return { ...message, has: spansToJson(message.has) };
  if ('ids' in message) return { ...message, ids: spansToJson(message.ids) };
  return { ...message };
}

function spansToJson(spans: readonly IdSpan[]): Json {
  return spans.map(({ origin, runs }) => ({ origin, runs }));
}
