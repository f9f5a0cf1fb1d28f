/** Encodes a rumor's payload (a method and its arguments) as a string that nodes can forward without parsing. */
import { LabError } from '../../core/errors.ts';
import { parseJsonObject } from '../../wire/json-text.ts';
import { asCallRequest, type CallRequest } from '../calls/call-request.ts';
import { asNodeInfo, contactInfoOf, type NodeInfo } from '../node-info.ts';
import type { Serializer } from '../calls/serializer.ts';

/** The maximum rumor length, in characters. Any string of this length fits in a frame of the default size. */
const RUMOR_CHARACTERS_MAX = 4_194_304;

interface RumorCall extends Omit<CallRequest, 'node'> {
  /** The node that published the rumor. It's notified if the rumor's call fails. */
  readonly teller?: NodeInfo | undefined;
}

/** @throws {LabError} `ERR_RUMOR_TOO_BIG`, or a serialization error. */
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
    `The rumor is ${text.length} characters long, but the limit is ${RUMOR_CHARACTERS_MAX}.`,
  );
}

/**
 * The call is read separately, so that the teller can be told if this node can't read it.
 * @throws {LabError} if the payload is malformed.
 */
export function decodeRumor(
  text: unknown,
  serializer: Serializer,
): Pick<RumorCall, 'teller'> & { readonly readCall: () => RumorCall } {
  if (typeof text !== 'string') throw new LabError('ERR_BAD_SHAPE', 'A rumor must be a string.');
  const { args, remote, teller } = parseJsonObject(text, 'rumor');
  return {
    readCall: () => asCallRequest(serializer.unpackArguments(args), remote),
    teller: teller === undefined ? undefined : asNodeInfo(teller, 'rumor.teller'),
  };
}
