/**
 * Whole frames in order, packed into large chunks. A link stores here what is not acknowledged yet
 * (`Outbox`), and what it has received but may not deliver yet (`HeldFrames`).
 *
 * Frame k is the k-th frame ever added, starting at 1. So n is both a number of frames and the number of the
 * last of them.
 */
import { Buffer } from 'node:buffer';
import { LENGTH_BYTES } from '../wire/frame.ts';

const CHUNK_BYTES_MIN = 4096;
const CHUNK_BYTES_MAX = 65_536;

/** The number of empty chunks kept for reuse: as many as are queued on one congested link. */
const SPARE_CHUNKS_MAX = 16;

/** A run of whole frames: `bytes[start, end)`, numbered `first + 1` to `last`. */
interface Chunk {
  readonly bytes: Buffer;
  /** The same memory. */
  readonly view: DataView;
  start: number;
  end: number;
  first: number;
  last: number;
  /** A position that the owner of the queue may use, `start <= cursor <= end`. */
  cursor: number;
}

/** Empty chunks of all queues of this process: reusing memory is cheaper than allocating it. */
const spareChunks: Chunk[] = [];

export class FrameQueue {
  /** Oldest first. */
  readonly chunks: Chunk[] = [];
  /** The number of frames ever added. */
  added = 0;
  /** Frames up to this number are no longer stored. */
  dropped = 0;
  /** The number of bytes stored. */
  bytes = 0;

  /**
   * Adds a frame of `size` bytes, including the header.
   * @returns the chunk that holds it; the caller writes the frame at `end - size`.
   */
  add(size: number): Chunk {
    const newest = this.chunks.at(-1);
    const chunk =
      newest !== undefined && newest.bytes.length - newest.end >= size
        ? newest
        : this.#addChunk(size, newest?.bytes.length ?? 0);
    chunk.end += size;
    chunk.last += 1;
    this.added += 1;
    this.bytes += size;
    return chunk;
  }

  /** Drops the frames up to number `upTo`, which must have been added. */
  drop(upTo: number): void {
    for (let oldest = this.chunks[0]; oldest !== undefined && upTo > this.dropped;) {
      const start = oldest.last <= upTo ? oldest.end : offsetAfter(oldest, upTo);
      this.bytes -= start - oldest.start;
      this.dropped = Math.min(oldest.last, upTo);
      oldest.start = start;
      oldest.first = this.dropped;
      oldest.cursor = Math.max(oldest.cursor, start);
      if (start < oldest.end) return;
      resetChunk(oldest);
      if (this.chunks.length === 1) return;
      this.chunks.shift();
      recycle(oldest);
      oldest = this.chunks[0];
    }
  }

  clear(): void {
    this.chunks.length = 0;
    this.bytes = 0;
    this.dropped = this.added;
  }

  /** Chunk sizes double from small to large, so that an idle link costs little. */
  #addChunk(size: number, previousBytes: number): Chunk {
    const chunkBytes = Math.min(Math.max(2 * previousBytes, CHUNK_BYTES_MIN), CHUNK_BYTES_MAX);
    const reused =
      chunkBytes === CHUNK_BYTES_MAX && size <= chunkBytes ? spareChunks.pop() : undefined;
    if (reused !== undefined) {
      reused.first = this.added;
      reused.last = this.added;
      this.chunks.push(reused);
      return reused;
    }
    const bytes = Buffer.allocUnsafeSlow(Math.max(chunkBytes, size));
    const chunk: Chunk = {
      bytes,
      view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length),
      start: 0,
      end: 0,
      first: this.added,
      last: this.added,
      cursor: 0,
    };
    this.chunks.push(chunk);
    return chunk;
  }
}

/** The position of frame number `after + 1` in the chunk, found by walking from the start. */
export function offsetAfter(chunk: Chunk, after: number): number {
  let at = chunk.start;
  for (let number = chunk.first; number < after; number++) at = frameEnd(chunk, at);
  return at;
}

/** The end of the frame that begins at `at`. */
export function frameEnd(chunk: Chunk, at: number): number {
  return at + LENGTH_BYTES + chunk.view.getUint32(at);
}

function recycle(chunk: Chunk): void {
  const isFullSize = chunk.bytes.length === CHUNK_BYTES_MAX;
  if (isFullSize && spareChunks.length < SPARE_CHUNKS_MAX) spareChunks.push(chunk);
}

/**
 * Empties a chunk in place. Its memory can be reused: all its frames were dropped, so the peer has them and
 * no socket still writes them.
 */
function resetChunk(chunk: Chunk): void {
  chunk.start = 0;
  chunk.end = 0;
  chunk.cursor = 0;
}
