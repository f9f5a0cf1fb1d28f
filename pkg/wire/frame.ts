/**
 * Splits a byte stream into frames. Each frame has a 4-byte big-endian length, a type byte, and a payload. The length
 * covers the type and the payload, so the length is at least 1.
 *
 * This module doesn't use sockets or interpret payloads. `net` passes in the bytes that it reads from a socket.
 */
import { LabError } from '../core/errors.ts';

/** The size of the length prefix. */
export const LENGTH_BYTES = 4;

/** The size of the length prefix plus the type byte. */
export const HEADER_BYTES = LENGTH_BYTES + 1;

/** The buffer for partial frames is released after delivery if it has grown beyond this size. */
const TAIL_RETAINED_BYTES_MAX = 65_536;
const TAIL_INITIAL_BYTES = 256;

/** Handles one frame. The payload, `buffer[start, end)`, is only valid during the call because the memory is reused. */
export type FrameHandler = (type: number, buffer: Uint8Array, start: number, end: number) => void;

/** Writes a frame header at offset `at`. */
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
 * Splits one connection's byte stream into frames, regardless of chunk boundaries.
 *
 * A frame that fits entirely within a chunk is delivered in place. Only a partial frame at the end of a chunk is
 * copied. To limit memory use, that buffer grows as bytes arrive instead of being sized from the frame's length prefix.
 */
export class FrameDecoder {
  #limit: number;
  #stopped = false;
  /** Holds the part of an incomplete frame that has arrived so far. Only the first `#tailBytes` bytes are valid. */
  #tail = new DataView(new ArrayBuffer(0));
  #tailBytes = 0;

  /** @param frameBytesMax The maximum frame size in bytes, including the type and payload. */
  constructor(frameBytesMax: number) {
    this.#limit = frameBytesMax;
  }

  /** Changes the limit, starting with the next frame. A handler can call this even in the middle of a chunk. */
  setLimit(frameBytesMax: number): void {
    this.#limit = frameBytesMax;
  }

  /** Stops delivering frames immediately, even in the middle of a chunk, and discards all further input. */
  stop(): void {
    this.#stopped = true;
    this.#tail = new DataView(new ArrayBuffer(0));
    this.#tailBytes = 0;
  }

  /**
   * Consumes the next chunk of the stream, and delivers every frame that it completes, in order.
   * @param chunk The bytes to decode. The decoder doesn't retain or modify them.
   * @throws {LabError} `ERR_BAD_FRAME` for an empty frame, `ERR_FRAME_TOO_BIG` for an oversized frame (before
   *   allocating memory for it), or whatever the handler throws. Any error stops the decoder.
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

  /** Delivers the chunk's complete frames starting at offset `at`, and saves the remainder as the tail. */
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

  /** Appends to the partial frame and delivers it if it's complete. Returns the number of bytes consumed. */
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
    if (length === 0)
      throw new LabError('ERR_BAD_FRAME', 'Expected a frame length of at least 1, but got 0');
    if (length > this.#limit) {
      throw new LabError(
        'ERR_FRAME_TOO_BIG',
        `The incoming frame is too large (${length} bytes, limit: ${this.#limit})`,
      );
    }
    return length;
  }
}
