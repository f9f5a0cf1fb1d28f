/**
 * Message types for the membership protocol.
 *
 * | Message      | Meaning                                              | Response          |
 * | ------------ | ---------------------------------------------------- | ----------------- |
 * | `ping`       | Are you alive? Here is my view's checksum.           | `pong`            |
 * | `pong`       | I'm alive, or (from a helper) the target responded   |                   |
 * | `ping-req`   | Ping `target` on my behalf                           | `nack` and `pong` |
 * | `nack`       | I'm alive, but the target hasn't responded           |                   |
 * | `news`       | Carries nothing but the piggybacked updates          |                   |
 * | `sync`       | Here is my full view (`updates`)                     | `sync-reply`      |
 * | `sync-reply` | Here is my full view (`updates`)                     |                   |
 *
 * Every message carries the sender's own status and updates about other members. All messages are idempotent and can
 * safely be lost.
 *
 * All sizes are bounded, so a sender can't exhaust the receiver's memory. As in SWIM, well-formed claims are accepted
 * even if they're false. Any member can accuse any other, and an accusation at the maximum incarnation can't be
 * refuted. Peers are trusted because the transport only accepts nodes that know the shared secret.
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

/** This limit is far above the wall-clock time in ms, but low enough that adding 1 doesn't lose precision. */
export const INCARNATION_MAX = 2 ** 52;
/** The maximum number of claims in a full-view message. For larger views, a random subset is sent. */
export const SYNC_UPDATES_MAX = 4096;
/** The maximum number of claims in any other message. */
export const UPDATES_MAX = 256;
/** The maximum number of accusers per member in a message. */
const ACCUSERS_MAX = 16;
/** Limits on a member's `info`: the number of values, and the total length of its strings and keys. */
const INFO_VALUES_MAX = 64;
const INFO_TEXT_MAX = 2048;

/** A claim about a member, with the information that others need to reach it. */
const status = {
  state: oneOf('alive', 'suspect', 'dead', 'left'),
  incarnation: integer({ max: INCARNATION_MAX }),
  info: asInfo,
};
export type MemberStatus = ObjectOf<typeof status>;

/** The wire format of a claim about another member. */
const update = object({
  id: asNodeId,
  ...status,
  /** The estimated time in ms since the member was declared dead or left the group. This is 0 for live members. */
  ageMs: that(
    (ms): ms is number => typeof ms === 'number' && ms >= 0 && ms <= Number.MAX_SAFE_INTEGER,
    'a non-negative age in milliseconds',
  ),
  /** The nodes that suspect this member. */
  by: list(asNodeId, ACCUSERS_MAX),
});
export type MemberUpdate = TypeOf<typeof update>;

/** The sender's own status, which is either `alive` or `left`. */
const me: Schema<MemberStatus> = object({ ...status, state: oneOf('alive', 'left') });
const piggyback = { me, updates: list(update, UPDATES_MAX) };
const fullView = { me, updates: list(update, SYNC_UPDATES_MAX) };

/** `sequence` is the sequence number that the probing process assigned to the ping. */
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
 * Parses a member's `info` and enforces its size limits.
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

/** The remaining size budget for one member's `info`. */
interface Budget {
  values: number;
  text: number;
}

function asJson(value: unknown, path: string, budget: Budget): Json {
  budget.values -= 1;
  if (typeof value === 'string') budget.text -= value.length;
  if (budget.values < 0 || budget.text < 0)
    throw badShape(value, path, 'member info within the size limit');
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
