/**
 * Decodes a frame body. A body that's a single string, as in gossip and membership, is read directly by native code.
 * msgpackr would make a dozen more function calls, and in a mostly idle process, none of that code is in the CPU cache.
 */
import { Buffer } from 'node:buffer';
import { decode, stringDataStart } from '../wire/codec.ts';

/** @throws {LabError} `ERR_BAD_PAYLOAD` unless the body is exactly one value. */
export function readBody(bytes: Uint8Array, start: number, end: number): unknown {
  const at = stringDataStart(bytes, start, end);
  return at > start ? asBuffer(bytes).toString('utf8', at, end) : decode(bytes, start, end);
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
