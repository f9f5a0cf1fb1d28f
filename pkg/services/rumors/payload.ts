/** The payload of a service's rumor: a method to call and its arguments, as text that forwarding nodes do not parse. */
import { LabError } from '../../core/errors.ts';
import { parseJsonObject } from '../../wire/json-text.ts';
import { asCallRequest, type CallRequest } from '../call-request.ts';
import { asNodeInfo, contactInfoOf, type NodeInfo } from '../node-info.ts';
import type { Serializer } from '../serializer.ts';

/** The longest rumor, in characters. Any text of this length fits into a frame of the default size. */
const RUMOR_CHARACTERS_MAX = 4_194_304;

interface RumorCall extends Omit<CallRequest, 'node'> {
  /** The origin of the rumor, which is notified if the call fails. */
  readonly teller?: NodeInfo | undefined;
}

/** @throws {LabError} `ERR_RUMOR_TOO_BIG`, and for values that cannot be serialized. */
export function encodeRumor({ target, args, teller }: RumorCall, serializer: Serializer): string {
  const packed = serializer.pack(args);
  const text = JSON.stringify({
    args: packed,
    remote: target,
    teller: teller === undefined ? undefined : contactInfoOf(teller),
  });
  if (text.length <= RUMOR_CHARACTERS_MAX) return text;
  throw new LabError(
    'ERR_RUMOR_TOO_BIG',
    `a rumor of ${text.length} characters; the limit is ${RUMOR_CHARACTERS_MAX}`,
  );
}

/** @throws {LabError} for a text that no correct node writes. */
export function decodeRumor(text: unknown, serializer: Serializer): RumorCall {
  if (typeof text !== 'string') throw new LabError('ERR_BAD_SHAPE', 'rumor: expected a text');
  const { args, remote, teller } = parseJsonObject(text, 'rumor');
  return {
    ...asCallRequest(serializer.unpackArguments(args), remote),
    teller: teller === undefined ? undefined : asNodeInfo(teller, 'rumor.teller'),
  };
}
