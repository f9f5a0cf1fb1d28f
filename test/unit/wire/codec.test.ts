import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { LabError, errorCode } from '../../../pkg/core/errors.ts';
import { decode, encode, sizeIfJson } from '../../../pkg/wire/codec.ts';

/** Encodes a value, surrounds it with other bytes as in a chunk that holds many frames, and decodes it. */
function roundTrip(value: unknown, before = 3): unknown {
  const { bytes, start, end } = encode(value);
  const chunk = new Uint8Array(before + end - start + 300).fill(0xc1);
  chunk.set(bytes.subarray(start, end), before);
  const decoded = decode(chunk, before, before + end - start);
  chunk.fill(0xee);
  return decoded;
}

const tryDecode = (bytes: Uint8Array): unknown => {
  try {
    return decode(bytes, 0, bytes.length);
  } catch (error) {
    return error;
  }
};

describe('codec', () => {
  it('knows the size of any JSON value without encoding all of it', async () => {
    const key = fc.oneof(fc.string({ maxLength: 40 }), fc.constantFrom('toJSON', 'é', '\uD800'));
    const json = fc.oneof(fc.jsonValue(), fc.integer({ min: -300, max: 300 }), fc.constant(-0));
    const sized = { size: 'max', maxKeys: 20, maxLength: 20 } as const;
    await fc.assert(
      fc.property(
        fc.oneof(json, fc.array(json, sized), fc.dictionary(key, json, sized)),
        (value) => {
          const { start, end } = encode(value);
          expect(sizeIfJson(value)).to.equal(end - start);
        },
      ),
      { seed: 1, numRuns: 500 },
    );
    for (const other of [undefined, Infinity, 1n, new Uint8Array(1)])
      expect(sizeIfJson({ é: [other] })).to.deep.equal(Number.NaN);
  });

  it('round-trips numbers exactly, including -0, NaN, and infinities', async () => {
    const numbers = [
      [0, -0, 1, -1, 0.1, -0.1, 127, 128, 255, 256, 65535, 65536, -32, -33, -128, -129, -32769],
      [2 ** 31, -(2 ** 31), 2 ** 32, 2 ** 32 - 1, 2 ** 53, -(2 ** 53), 2 ** 64, 1e300],
      [NaN, Infinity, -Infinity, Number.MIN_VALUE, -Number.MIN_VALUE, 2 ** -1022, Math.PI],
      [Number.MAX_VALUE, Number.EPSILON, 1.1754943508222875e-38],
    ].flat();
    for (const number of numbers) {
      expect(Object.is(roundTrip(number), number), String(number)).to.equal(true);
      expect(roundTrip({ a: [{ b: number }] })).to.deep.equal({ a: [{ b: number }] });
    }
    await fc.assert(fc.property(fc.double(), (number) => Object.is(roundTrip(number), number)));
  });

  it('round-trips BigInts of any size', async () => {
    const bigs = [0n, 2n ** 53n + 1n, 2n ** 63n - 1n, 2n ** 63n, -(2n ** 63n), 2n ** 64n];
    const huge = [-(2n ** 63n) - 1n, 10n ** 400n, -(10n ** 400n), 7n ** 9000n];
    for (const big of [...bigs, ...huge]) expect(roundTrip(big)).to.equal(big);
    await fc.assert(fc.property(fc.bigInt(), (big) => roundTrip([big, { big }]) !== undefined));
    await fc.assert(fc.property(fc.bigInt(), (big) => roundTrip(big) === big));
  });

  it('preserves U+FEFF at the start or end of a string', () => {
    for (const length of [0, 1, 30, 100, 70_000]) {
      for (const text of [`\uFEFF${'ä'.repeat(length)}`, `${'a'.repeat(length)}\uFEFF`]) {
        expect(roundTrip(text)).to.equal(text);
        expect(roundTrip({ a: [text] })).to.deep.equal({ a: [text] });
      }
    }
  });

  it('round-trips arbitrary plain values at any buffer offset', async () => {
    const value = fc.letrec((tie) => ({
      tree: fc.oneof(
        { depthSize: 'small' },
        fc.double(),
        fc.string({ unit: 'grapheme', maxLength: 200 }),
        fc.constantFrom(null, true, false, -0),
        fc.bigInt(),
        fc.array(tie('tree'), { maxLength: 8 }),
        fc.dictionary(
          fc.string({ maxLength: 12 }).filter((key) => key !== '__proto__'),
          tie('tree'),
          { maxKeys: 6, noNullPrototype: true },
        ),
      ),
    })).tree;
    await fc.assert(
      fc.property(value, fc.nat(500), (body, before) => {
        expect(roundTrip(body, before)).to.deep.equal(body);
      }),
      { numRuns: 500 },
    );
  });

  it("doesn't modify the value that it encodes", () => {
    const body = Object.freeze({ zeros: Object.freeze([-0, 0]), value: -0 });
    expect(roundTrip(body)).to.deep.equal({ zeros: [-0, 0], value: -0 });
    expect(Object.is(body.value, -0)).to.equal(true);
  });

  it('encodes strings correctly after a large body causes it to release its buffer', () => {
    for (const length of [63, 64, 200, 5000, 100_000]) {
      expect(roundTrip('x'.repeat(2_000_000))).to.have.length(2_000_000);
      const text = 'ä'.repeat(length);
      expect(roundTrip([text, { text }])).to.deep.equal([text, { text }]);
    }
  });

  it('reuses the cached encoding when the same frozen body is encoded twice in a row', () => {
    const body = Object.freeze({ kind: 'value', round: 3, value: 0.5 });
    const { bytes, start } = encode(body);
    const first = bytes[start];
    bytes[start] = 0xc1;
    expect(encode(body).bytes[start]).to.equal(0xc1);
    encode('another');
    expect(encode(body).bytes[start]).to.equal(first);
    expect(roundTrip({ ...body })).to.deep.equal(body);
  });

  it("doesn't reuse a cached encoding if any part of the body is mutable", () => {
    const open = { n: 1 };
    expect(roundTrip(open)).to.deep.equal({ n: 1 });
    open.n = 2;
    expect(roundTrip(open)).to.deep.equal({ n: 2 });
    const deep = Object.freeze({ list: [1] });
    expect(roundTrip(deep)).to.deep.equal({ list: [1] });
    deep.list.push(2);
    expect(roundTrip(deep)).to.deep.equal({ list: [1, 2] });
    const list = Object.freeze([{ n: 1 }]);
    expect(roundTrip(list)).to.deep.equal([{ n: 1 }]);
    list[0]!.n = 2;
    expect(roundTrip(list)).to.deep.equal([{ n: 2 }]);
  });

  it('invalidates the cached encoding when the next body fails to encode', () => {
    const body = Object.freeze({ n: 1 });
    expect(roundTrip(body)).to.deep.equal({ n: 1 });
    expect(() => encode({ n: 1, bad: Symbol('x') })).to.throw(LabError);
    expect(roundTrip(body)).to.deep.equal({ n: 1 });
  });

  it('copies decoded byte arrays out of the input buffer', () => {
    for (const length of [3, 400]) {
      const bytes = new Uint8Array(length).fill(5);
      expect([...(roundTrip({ bytes }) as { bytes: Uint8Array }).bytes]).to.deep.equal([...bytes]);
    }
  });

  it("rejects input that isn't exactly one complete value", () => {
    const two = Uint8Array.of(1, 2);
    const truncated = Uint8Array.of(0xcb, 0, 0);
    const lyingArray = Uint8Array.of(0xdd, 0xff, 0xff, 0xff, 0xff, 1);
    const lyingText = Uint8Array.of(0xdb, 0xff, 0xff, 0xff, 0xff, 1);
    const lyingBytes = Uint8Array.of(0xc4, 200, 1);
    const deep = new Uint8Array(2_000_000).fill(0x91);
    const bytes = [new Uint8Array(0), two, truncated, lyingArray, lyingText, lyingBytes, deep];
    for (const garbage of bytes) {
      expect(errorCode(tryDecode(garbage))).to.equal('ERR_BAD_PAYLOAD');
    }
  });

  it('rejects msgpackr extension types that messages never use', () => {
    const types = {
      expression: [0xd4, 0x78, 0, 0x92, 0xa1, 0x61, 0xa0],
      error: [0xd4, 0x65, 0, 0x93, 0xa0, 0xa0, 0xc0],
      set: [0xd4, 0x73, 0, 0x91, 1],
      date: [0xd6, 0xff, 0, 0, 0, 1],
      cloneId: [0xd6, 0x69, 0, 0, 0, 1, 0x90],
      typedArray: [0xc7, 2, 0x74, 1, 1],
    };
    for (const [name, bytes] of Object.entries(types)) {
      expect(errorCode(tryDecode(Uint8Array.from(bytes))), name).to.equal('ERR_BAD_PAYLOAD');
    }
  });

  it("doesn't let a __proto__ key set the decoded object's prototype", () => {
    const { bytes, start, end } = encode({ ['__proto_x']: { polluted: 1 } });
    const text = Buffer.from(bytes.slice(start, end)).toString('latin1');
    const evil = Buffer.from(text.replace('__proto_x', '__proto__'), 'latin1');
    const decoded = decode(evil, 0, evil.length) as object;
    expect(Object.getPrototypeOf(decoded)).to.equal(Object.prototype);
    expect('polluted' in decoded).to.equal(false);
  });

  it('throws only ERR_BAD_PAYLOAD on random bytes and still works afterward', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 400 }), (garbage) => {
        const result = tryDecode(garbage);
        if (result instanceof Error) expect(errorCode(result)).to.equal('ERR_BAD_PAYLOAD');
        expect(roundTrip({ still: [1, -0, 'x'] })).to.deep.equal({ still: [1, -0, 'x'] });
      }),
      { numRuns: 2000 },
    );
  });

  it('throws ERR_UNENCODABLE for a symbol or a cycle and still works afterward', () => {
    const cycle: unknown[] = [];
    cycle.push(cycle);
    for (const value of [Symbol('x'), cycle]) {
      expect(() => encode(value))
        .to.throw(LabError)
        .with.property('code', 'ERR_UNENCODABLE');
      expect(roundTrip('fine')).to.equal('fine');
    }
  });

  it('encodes bodies that are larger than its buffers', () => {
    const long = { text: 'x'.repeat(3_000_000), end: -0 };
    expect(roundTrip(long)).to.deep.equal(long);
    expect(roundTrip(1)).to.equal(1);
  });
});
