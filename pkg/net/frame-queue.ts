/**
 * A FIFO queue of complete frames, packed into large chunks. A link uses one queue for unacknowledged frames (`Outbox`)
 * and another for received frames that it can't deliver yet (`HeldFrames`).
 *
 * Frames are numbered from 1 in the order they're added, so a count of frames is also the number of the last frame.
 */
import { Buffer } from 'node:buffer';
import { LENGTH_BYTES } from '../wire/frame.ts';

const CHUNK_BYTES_MIN = 4096;
const CHUNK_BYTES_MAX = 65_536;

/** How many empty chunks to keep for reuse. Together, they can hold the queue of one congested link. */
const SPARE_CHUNKS_MAX = 16;

/** Consecutive frames stored in `bytes[start, end)` and numbered `first + 1` through `last`. */
interface Chunk {
  readonly bytes: Buffer;
  /** A view of `bytes`. */
  readonly view: DataView;
  start: number;
  end: number;
  first: number;
  last: number;
  /** An offset for use by the queue's owner, where `start <= cursor <= end`. */
  cursor: number;
}

/** A pool of empty chunks shared by all queues in this process, because reuse is cheaper than allocation. */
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
   * @returns the chunk that holds the frame. The caller must write the frame at `end - size`.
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

  /** Drops all frames up to and including number `upTo`, which must already have been added. */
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

  /** Chunks start small and double in size, so an idle link uses little memory. */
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

/** Returns the offset of frame number `after + 1` by scanning from the start of the chunk. */
export function offsetAfter(chunk: Chunk, after: number): number {
  let at = chunk.start;
  for (let number = chunk.first; number < after; number++) at = frameEnd(chunk, at);
  return at;
}

/** Returns the end offset of the frame that starts at `at`. */
export function frameEnd(chunk: Chunk, at: number): number {
  return at + LENGTH_BYTES + chunk.view.getUint32(at);
}

function recycle(chunk: Chunk): void {
  const isFullSize = chunk.bytes.length === CHUNK_BYTES_MAX;
  if (isFullSize && spareChunks.length < SPARE_CHUNKS_MAX) spareChunks.push(chunk);
}

/**
 * Empties a chunk in place. Reusing the memory is safe because all of the chunk's frames have been dropped. Outgoing
 * frames are dropped when the peer acknowledges them, so no socket is still writing them.
 */
function resetChunk(chunk: Chunk): void {
  chunk.start = 0;
  chunk.end = 0;
  chunk.cursor = 0;
}
