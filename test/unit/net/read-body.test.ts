import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { readBody } from '../../../pkg/net/read-body.ts';
import { decode, encode } from '../../../pkg/wire/codec.ts';

/** Encodes a body and surrounds it with other bytes, as in a chunk that holds many frames. */
function inChunk(body: unknown, before: number): readonly [Buffer, start: number, end: number] {
  const { bytes, start, end } = encode(body);
  const chunk = Buffer.alloc(before + end - start + 9, 0xc1);
  chunk.set(bytes.subarray(start, end), before);
  return [chunk, before, before + end - start];
}

const outcome = (run: () => unknown): unknown => {
  try {
    return run();
  } catch (error) {
    return String(error);
  }
};

describe('readBody', () => {
  it('returns the same value as decode() for valid bodies, including long strings in a Buffer or Uint8Array', async () => {
    const lengths = [0, 1, 31, 32, 84, 85, 255, 256, 21_845, 65_535, 65_536, 200_000];
    for (const length of lengths) {
      for (const letter of ['x', 'é', '€', '𝄞']) {
        const text = letter.repeat(length);
        const [chunk, start, end] = inChunk(text, 7);
        expect(readBody(chunk, start, end)).to.equal(text);
        expect(readBody(new Uint8Array(chunk), start, end)).to.equal(text);
      }
    }
    const body = fc.oneof(fc.string({ unit: 'binary', maxLength: 400 }), fc.double(), fc.object());
    await fc.assert(
      fc.property(body, fc.nat(99), (value, before) => {
        const [chunk, start, end] = inChunk(value, before);
        expect(readBody(chunk, start, end)).to.deep.equal(decode(chunk, start, end));
      }),
    );
  });

  it('gives the same result or error as decode() for a string header followed by random bytes @slow', async () => {
    const text = fc.uint8Array({ minLength: 1, maxLength: 60 }).map((rest) => {
      const bytes = Uint8Array.of(0xd9 + ((rest[0] ?? 0) % 3), ...rest);
      // In about half of the cases, set the length byte to the string's actual length. Otherwise, leave it random.
      if (bytes.length % 2 === 0) bytes[1] = bytes.length - 2;
      return bytes;
    });
    await fc.assert(
      fc.property(text, (bytes) => {
        const read = outcome(() => readBody(bytes, 0, bytes.length));
        expect(read).to.equal(outcome(() => decode(bytes, 0, bytes.length)));
      }),
      { numRuns: 2000 },
    );
  });
});
