/**
 * Decodes a frame body. Gossip and membership bodies are single strings, which we decode directly instead of using
 * msgpackr. This saves a dozen function calls, which are slow in a mostly idle process because the CPU cache is cold.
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
