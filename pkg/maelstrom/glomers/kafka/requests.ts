/** Parses requests for the `kafka` workload. Each function throws `ERR_BAD_SHAPE` on invalid input. */
import type { BigJson } from '../../json.ts';
import { asArray, asInteger, asRecord, asString, badShape } from '../../../wire/schema.ts';
import type { Body } from '../../message.ts';

const KEYS_MAX = 100_000;

export function asSend({ key, msg }: Body): { readonly key: string; readonly message: BigJson } {
  if (msg === undefined) throw badShape(msg, 'msg', 'a message');
  return { key: asString(key, 'key'), message: msg };
}

/** Parses a `poll` or `commit_offsets` request. */
export function asOffsets({ offsets }: Body): ReadonlyMap<string, number> {
  return asOffsetMap(offsets);
}

export function asOffsetMap(value: unknown): ReadonlyMap<string, number> {
  const entries = Object.entries(asRecord(value, 'offsets'));
  return new Map(entries.map(([key, offset]) => [key, asInteger(offset, `offsets.${key}`)]));
}

/** Parses a `list_committed_offsets` request. */
export function asKeys({ keys }: Body): readonly string[] {
  return asArray(keys, 'keys', KEYS_MAX).map((key) => asString(key, 'keys'));
}
