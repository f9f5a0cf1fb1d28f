/**
 * The messages of the membership protocol.
 *
 * | kind         | meaning                                            | answered by       |
 * | ------------ | -------------------------------------------------- | ----------------- |
 * | `ping`       | are you there? my view has this checksum           | `pong`            |
 * | `pong`       | yes; or, from a helper: the target has answered me |                   |
 * | `ping-req`   | ping `target` for me                               | `nack` and `pong` |
 * | `nack`       | I am here, but the target has not answered me      |                   |
 * | `news`       | only what every message carries                    |                   |
 * | `sync`       | all that I know (`updates`)                        | `sync-reply`      |
 * | `sync-reply` | all that I know (`updates`)                        |                   |
 *
 * Every message carries the sender's claim about itself, and news of others. All messages are idempotent, and
 * may be lost.
 *
 * All sizes are bounded, so that no sender can fill the memory. Well-formed lies are believed, as in SWIM: a
 * member can accuse any other, and with the highest incarnation the accused cannot refute. Peers are trusted:
 * the links accept only nodes that know the secret.
 */
import { isRecord, type Json, type JsonObject } from '../../core/json.ts';
import {
  tryParse,
  integer,
  list,
  messages,
  object,
  oneOf,
  that,
  type ObjectOf,
  type Schema,
  type TypeOf,
  asArray,
  asInteger,
  asNodeId,
  asRecord,
  badShape,
} from '../../wire/schema.ts';

/** The highest incarnation, far above wall time in ms, so that a refuting member can still add 1 exactly. */
export const INCARNATION_MAX = 2 ** 52;
/** The most claims in a message that carries a whole view. Larger views send a random selection. */
export const SYNC_UPDATES_MAX = 4096;
/** The most claims in any other message. */
export const UPDATES_MAX = 256;
/** The most accusers of one member in a message. */
const ACCUSERS_MAX = 16;
/** The most values, and characters of texts and keys, in the information about one member. */
const INFO_VALUES_MAX = 64;
const INFO_TEXT_MAX = 2048;

/** A claim about a member, with the information that others need to reach it. */
const status = {
  state: oneOf('alive', 'suspect', 'dead', 'left'),
  incarnation: integer({ max: INCARNATION_MAX }),
  info: asInfo,
};
export type MemberStatus = ObjectOf<typeof status>;

/** A claim about another member, as messages carry it. */
const update = object({
  id: asNodeId,
  ...status,
  /** For how long the member has been dead or has left, in ms, as far as known; 0 for live members. */
  ageMs: that(
    (ms): ms is number => typeof ms === 'number' && ms >= 0 && ms <= Number.MAX_SAFE_INTEGER,
    'an age',
  ),
  /** The accusers of a suspect. */
  by: list(asNodeId, ACCUSERS_MAX),
});
export type MemberUpdate = TypeOf<typeof update>;

/** The sender's claim about itself: alive, or left. */
const me: Schema<MemberStatus> = object({ ...status, state: oneOf('alive', 'left') });
const piggyback = { me, updates: list(update, UPDATES_MAX) };
const fullView = { me, updates: list(update, SYNC_UPDATES_MAX) };

/** `sequence` numbers the pings of the probing process. */
const membershipMessage = messages({
  ping: { sequence: asInteger, checksum: asInteger, ...piggyback },
  'ping-req': { sequence: asInteger, target: asNodeId, ...piggyback },
  pong: { sequence: asInteger, ...piggyback },
  nack: { sequence: asInteger, ...piggyback },
  news: piggyback,
  sync: fullView,
  'sync-reply': fullView,
});
export type MembershipMessage = TypeOf<typeof membershipMessage>;

type HeaderOf<M> = M extends unknown ? Omit<M, 'me' | 'updates'> : never;
/** A message without the claims that every message carries. */
export type MessageHeader = HeaderOf<MembershipMessage>;

export const parseMembershipMessage = tryParse(membershipMessage);

/**
 * Information about a member, within the bounds of a message.
 * @throws {LabError} `ERR_BAD_SHAPE`.
 */
export function asInfo(value: unknown, path: string): JsonObject {
  const budget = { values: INFO_VALUES_MAX, text: INFO_TEXT_MAX };
  const info = asJson(value, path, budget);
  if (!isRecord(info)) {
    throw badShape(value, path, 'an object');
  }
  return info;
}

/** What is left of the size limit for one member's information. */
interface Budget {
  values: number;
  text: number;
}

function asJson(value: unknown, path: string, budget: Budget): Json {
  budget.values -= 1;
  if (typeof value === 'string') budget.text -= value.length;
  if (budget.values < 0 || budget.text < 0) throw badShape(value, path, 'less information');
  if (value === null || typeof value === 'boolean' || typeof value === 'string') return value;
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  if (Array.isArray(value)) {
    return asArray(value, path, INFO_VALUES_MAX).map((item) => asJson(item, path, budget));
  }
  const entries = Object.entries(asRecord(value, path)).map(([key, field]) => {
    budget.text -= key.length;
    return [key, asJson(field, path, budget)] as const;
  });
  return Object.fromEntries(entries);
}
