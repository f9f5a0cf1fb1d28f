/**
 * Frames on a byte stream: a 4-byte big-endian length, a type byte, and the payload. The length counts type and
 * payload, so it is at least 1.
 *
 * Independent of sockets and of what payloads mean: `net` passes in the bytes that a socket delivers.
 */
import { LabError } from '../core/errors.ts';

/** Bytes of the length in front of every frame. */
export const LENGTH_BYTES = 4;

/** Bytes in front of the payload: length and type. */
export const HEADER_BYTES = LENGTH_BYTES + 1;

/** A larger tail buffer is released once its frame is delivered. */
const TAIL_RETAINED_BYTES_MAX = 65_536;
const TAIL_INITIAL_BYTES = 256;

/** Receives one frame. The payload is `buffer[start, end)`, valid only during the call: the memory is reused. */
export type FrameHandler = (type: number, buffer: Uint8Array, start: number, end: number) => void;

/** Writes the header of a frame with a payload of `payloadBytes` at `at`. */
export function writeHeader(
  bytes: Uint8Array,
  at: number,
  frame: { readonly type: number; readonly payloadBytes: number },
): void {
  const length = frame.payloadBytes + 1;
  bytes[at] = length >>> 24;
  bytes[at + 1] = length >>> 16;
  bytes[at + 2] = length >>> 8;
  bytes[at + 3] = length;
  bytes[at + 4] = frame.type;
}

/**
 * Splits the byte stream of one connection into frames, wherever its chunks begin and end.
 *
 * A frame that lies entirely within a chunk is delivered in place. Only an incomplete frame at the end of a chunk
 * is copied, into a buffer that grows with the bytes received, never with the length that the peer announces.
 */
export class FrameDecoder {
  #limit: number;
  #stopped = false;
  /** The beginning of an incomplete frame: `#tail[0, #tailBytes)`. */
  #tail = new DataView(new ArrayBuffer(0));
  #tailBytes = 0;

  /** @param frameBytesMax Longest accepted frame, type and payload together, in bytes. */
  constructor(frameBytesMax: number) {
    this.#limit = frameBytesMax;
  }

  /** Changes the limit from the next frame on, even if the handler calls this in the middle of a chunk. */
  setLimit(frameBytesMax: number): void {
    this.#limit = frameBytesMax;
  }

  /** Stops delivering at once, even in the middle of a chunk, and discards all further bytes. */
  stop(): void {
    this.#stopped = true;
    this.#tail = new DataView(new ArrayBuffer(0));
    this.#tailBytes = 0;
  }

  /**
   * Takes the next bytes of the stream and delivers, in order, every frame that they complete.
   * @param chunk Neither retained nor modified.
   * @throws {LabError} `ERR_BAD_FRAME` for an empty frame, `ERR_FRAME_TOO_BIG` above the limit (before memory is
   *   allocated for the frame), or whatever the handler throws. The decoder is then stopped.
   */
  push(chunk: Uint8Array, onFrame: FrameHandler): void {
    if (this.#stopped) return;
    try {
      const at = this.#tailBytes === 0 ? 0 : this.#finishTail(chunk, onFrame);
      this.#split(chunk, at, onFrame);
    } catch (error) {
      this.stop();
      throw error;
    }
  }

  /** Delivers the complete frames of the chunk from `at` on, and stores the rest as the tail. */
  #split(chunk: Uint8Array, at: number, onFrame: FrameHandler): void {
    const view = new DataView(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    let next = at;
    while (!this.#stopped && chunk.length - next >= LENGTH_BYTES) {
      const start = next + LENGTH_BYTES;
      const end = start + this.#checkLength(view.getUint32(next));
      if (end > chunk.length) break;
      next = end;
      onFrame(view.getUint8(start), chunk, start + 1, end);
    }
    if (!this.#stopped && next < chunk.length) this.#appendToTail(chunk, next, chunk.length);
  }

  /**
   * Continues the incomplete frame.
   * @returns how many bytes of the chunk belong to that frame.
   */
  #finishTail(chunk: Uint8Array, onFrame: FrameHandler): number {
    const lengthBytes = Math.min(Math.max(LENGTH_BYTES - this.#tailBytes, 0), chunk.length);
    this.#appendToTail(chunk, 0, lengthBytes);
    if (this.#tailBytes < LENGTH_BYTES) return lengthBytes;

    const end = LENGTH_BYTES + this.#checkLength(this.#tail.getUint32(0));
    const taken = Math.min(lengthBytes + end - this.#tailBytes, chunk.length);
    this.#appendToTail(chunk, lengthBytes, taken);
    if (this.#tailBytes < end) return taken;

    const tail = this.#tail;
    this.#tailBytes = 0;
    if (tail.byteLength > TAIL_RETAINED_BYTES_MAX) this.#tail = new DataView(new ArrayBuffer(0));
    onFrame(tail.getUint8(LENGTH_BYTES), new Uint8Array(tail.buffer), HEADER_BYTES, end);
    return taken;
  }

  #appendToTail(chunk: Uint8Array, from: number, to: number): void {
    const needed = this.#tailBytes + to - from;
    if (needed > this.#tail.byteLength) {
      const grown = new Uint8Array(Math.max(needed, 2 * this.#tailBytes, TAIL_INITIAL_BYTES));
      grown.set(new Uint8Array(this.#tail.buffer, 0, this.#tailBytes));
      this.#tail = new DataView(grown.buffer);
    }
    new Uint8Array(this.#tail.buffer).set(chunk.subarray(from, to), this.#tailBytes);
    this.#tailBytes = needed;
  }

  #checkLength(length: number): number {
    if (length === 0) throw new LabError('ERR_BAD_FRAME', 'a frame of length 0; at least 1 is due');
    if (length > this.#limit) {
      throw new LabError(
        'ERR_FRAME_TOO_BIG',
        `a frame of ${length} bytes is announced; the limit is ${this.#limit}`,
      );
    }
    return length;
  }
}
