/// <reference lib="esnext.temporal" />
import assert from 'node:assert/strict';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { deserialize, serialize } from '../../../../pkg/wire/values/serialize.ts';
import { unpack } from '../../../../pkg/wire/values/unpack.ts';
import {
  roundTripThroughString,
  captureLabError,
  roundTripThroughFrame,
  pack,
} from '../../../support/values.ts';
import { expectMentions, type Mention } from '../../../support/facts.ts';

/** Asserts that the value survives a round trip exactly, both as JSON text and in a binary frame. */
function survives(value: unknown): void {
  assert.deepStrictEqual(roundTripThroughString(value), value);
  assert.deepStrictEqual(roundTripThroughFrame(value), value);
}

const withKey = (key: string, value: unknown): object =>
  Object.defineProperty({}, key, { value, enumerable: true, writable: true, configurable: true });

const bare = (fields: object): object => Object.assign(Object.create(null), fields);

const odd = 'half a pair: \ud83d';
const KINDS: Readonly<Record<string, readonly unknown[]>> = {
  numbers: [0, -0, 1.5, -1e300, NaN, Infinity, -Infinity, Number.MIN_VALUE, 2 ** 53],
  texts: ['', 'x', 'ä😀', '\0\u2028', odd, '__proto__', '$', 'x'.repeat(100_000)],
  'booleans, null, and undefined': [true, false, null, undefined],
  bigints: [0n, 1n, -1n, 2n ** 64n, -(10n ** 400n)],
  dates: [new Date(0), new Date(-1), new Date(8.64e15)],
  regexps: [
    /x/,
    /[/]\n/dgimsuy,
    new RegExp(''),
    new RegExp(odd),
    Object.assign(/a/g, { lastIndex: 7 }),
  ],
  arrays: [[], [undefined], [[], [null, -0]], [undefined, odd, 1n]],
  objects: [{}, { a: undefined }, { a: { b: NaN } }, { '': 1 }, { [odd]: 1 }, { 1: 'a', b: 2 }],
  'objects with reserved keys': [
    { $: 1 },
    { $: 'number', v: 'NaN' },
    { $: { $: 'undefined' }, v: undefined },
    { toJSON: 1 },
    { toJSON: true, constructor: 1 },
    { constructor: 1, toString: 2, hasOwnProperty: 3, v: 4, toJSON: 5 },
    withKey('__proto__', { polluted: true }),
    { a: withKey('__proto__', undefined) },
  ],
  'objects without a prototype': [bare({}), bare({ a: bare({ b: 1 }), $: 2 })],
  maps: [
    new Map(),
    new Map<unknown, unknown>([
      ['a', 1],
      [NaN, undefined],
      [{ k: 1 }, new Map()],
    ]),
  ],
  sets: [new Set(), new Set<unknown>([1, -1, 'a', undefined, null, [2], new Set([3n])])],
  bytes: [
    new Uint8Array([1, 2, 255]),
    new Uint8ClampedArray([9]),
    new Int8Array([-1]),
    new Uint16Array([1, 65535]),
    new Int16Array([-2]),
    new Uint32Array([4e9]),
    new Int32Array([-3]),
    new Float32Array([0.5, NaN]),
    new Float64Array([-0, Infinity, Math.PI]),
    new BigInt64Array([-(2n ** 63n)]),
    new BigUint64Array([2n ** 64n - 1n]),
    new Uint8Array(0),
    new Uint8Array([1, 2, 3]).buffer,
    new DataView(new Uint8Array([7, 8]).buffer),
    Buffer.from('hello'),
    Buffer.alloc(0),
  ],
};

describe('value serialization', () => {
  for (const [kind, values] of Object.entries(KINDS)) {
    it(`round-trips ${kind}, both alone and nested in other values`, () => {
      for (const value of values) {
        survives(value);
        survives([value]);
        survives({ key: value });
        survives(new Map([[value, value]]));
        survives(Object.assign(new Error('x'), { data: value }));
        survives(bare({ value }));
      }
      survives(values);
    });
  }

  it('round-trips invalid dates', () => {
    for (const copy of [
      roundTripThroughString(new Date(NaN)),
      roundTripThroughFrame(new Date(NaN)),
    ]) {
      assert.ok(copy instanceof Date && Number.isNaN(copy.getTime()));
    }
  });

  it('adds a type marker only where JSON would lose information', () => {
    const texts: [unknown, string][] = [
      [{ a: [1, 'x', null, true] }, '{"a":[1,"x",null,true]}'],
      [{ a: undefined }, '{"a":{"$":"undefined"}}'],
      [[-0, NaN], '[{"$":"number","v":"-0"},{"$":"number","v":"NaN"}]'],
      [255n, '{"$":"bigint","v":"ff"}'],
      [new Date(5), '{"$":"date","v":5}'],
      [/a/g, '{"$":"regexp","v":["a","g",0]}'],
      [new Map([['a', 1]]), '{"$":"map","v":[["a",1]]}'],
      [new Set([1]), '{"$":"set","v":[1]}'],
      [Buffer.from('hi'), '{"$":"bytes","v":["Buffer","aGk="]}'],
      [{ $: 1 }, '{"$":"object","v":[["$",1]]}'],
      [bare({ a: 1 }), '{"$":"bare","v":[["a",1]]}'],
      [odd, String.raw`{"$":"text","v":"\"half a pair: \\ud83d\""}`],
    ];
    for (const [value, text] of texts) expect(serialize(value)).to.equal(text);
    const shared = { x: 1 };
    expect(serialize([shared, shared])).to.equal(
      '{"$":"graph","v":[[{"$":"same","v":1},{"$":"same","v":1}],{"x":1}]}',
    );
  });

  it('packs and unpacks plain data without copying it', () => {
    const plain = [{ a: 1, b: 'x', c: [1, 2, 3], d: { e: null } }];
    expect(pack(plain)).to.equal(plain);
    expect(unpack(plain)).to.equal(plain);
    const many = Array.from({ length: 100 }, (_, i) => ({ i }));
    expect(pack(many)).to.equal(many);
    expect(pack([...many, many[3]])).to.have.property('$', 'graph');
  });

  it('produces copies that share no memory with the original or with each other', () => {
    for (const copyOf of [roundTripThroughString, roundTripThroughFrame]) {
      const value = { list: [1], bytes: new Uint8Array([1, 2]), map: new Map([['a', [1]]]) };
      const expected = structuredClone(value);
      const [kept, other] = [copyOf(value), copyOf(value) as typeof value];
      for (const changed of [value, other]) {
        changed.list.push(2);
        changed.bytes[0] = 9;
        changed.map.get('a')?.push(9);
        assert.deepStrictEqual(kept, expected);
      }
    }
  });

  it('copies only the bytes that a typed array or DataView covers, not its whole underlying buffer', () => {
    const memory = new Uint8Array(1000).fill(7).buffer;
    const copy = roundTripThroughString([
      new Uint16Array(memory, 10, 2),
      new DataView(memory, 3, 1),
    ]);
    assert.deepStrictEqual(copy, [
      new Uint16Array([0x0707, 0x0707]),
      new DataView(new Uint8Array([7]).buffer),
    ]);
    const pooled = roundTripThroughString(Buffer.from('abc'));
    assert.ok(Buffer.isBuffer(pooled) && pooled.buffer.byteLength === 3);
  });

  it('fills array holes with undefined and evaluates getters', () => {
    const holes: unknown[] = [1];
    holes[3] = 2;
    assert.deepStrictEqual(roundTripThroughString(holes), [1, undefined, undefined, 2]);
    let asked = 0;
    const getter = {
      get x() {
        return new Map([[++asked, 1]]);
      },
    };
    const before = asked;
    const copy = new Map(Object.entries(Object(pack(getter))));
    expect(asked - before, 'to look, and to take').to.be.at.most(2);
    expect(copy.has('x')).to.equal(true);
  });

  it('reduces a class instance to its own enumerable properties', () => {
    class Point {
      x = 1;
      #hidden = 2;
      get sum() {
        return this.x + this.#hidden;
      }
    }
    assert.deepStrictEqual(roundTripThroughString(new Point()), { x: 1 });
    assert.deepStrictEqual(
      roundTripThroughString([new (class extends Array<number> {})(3).fill(1)]),
      [[1, 1, 1]],
    );
    assert.deepStrictEqual(roundTripThroughString({ [Symbol('s')]: 1, a: 2 }), { a: 2 });
    class Items extends Array<number> {
      toJSON(): object {
        return { items: 2 };
      }
    }
    assert.deepStrictEqual(roundTripThroughString(Items.of(1, 2)), [1, 2]);
  });

  it('rejects unsupported values, such as symbols and promises, and reports their path', () => {
    const refused: [unknown, ...Mention[]][] = [
      [Symbol('s'), 'value'],
      [{ a: [1, Symbol('s')] }, 'value.a[1]'],
      [{ 'a b': new Map([['k', Symbol('s')]]) }, 'value["a b"][1]'],
      [[Promise.resolve(1)], 'value[0]', 'Promise'],
      [new WeakMap(), 'value', 'WeakMap'],
      [{ n: Object(1) }, 'value.n', 'Number'],
      [[1][Symbol.iterator](), 'value', 'Array Iterator'],
      [[1].values().map(String), 'value', 'Iterator Helper'],
      [{ at: new Temporal.Instant(0n) }, 'value.at', 'Temporal.Instant'],
      [new SharedArrayBuffer(1), 'value', 'SharedArrayBuffer'],
    ];
    for (const [value, ...facts] of refused) {
      const error = captureLabError(() => pack(value));
      expect(error.code).to.equal('ERR_UNENCODABLE');
      expectMentions(error.message, ...facts);
    }
  });

  it("doesn't let a __proto__ key pollute prototypes", () => {
    for (const text of [
      '{"__proto__":{"polluted":1}}',
      '{"a":{"$":"undefined"},"__proto__":{"polluted":1}}',
      '{"$":"object","v":[["__proto__",{"polluted":1}]]}',
      '{"$":"bare","v":[["__proto__",{"polluted":1}]]}',
      '{"$":"error","v":[["name","E"],["__proto__",{"polluted":1}]]}',
    ]) {
      const value = Object(deserialize(text));
      expect(Object.hasOwn(value, '__proto__'), text).to.equal(true);
      expect(value.polluted, text).to.equal(undefined);
    }
    expect(Object({}).polluted).to.equal(undefined);
  });

  const key = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 5 }),
    fc.constantFrom('$', 'v', '__proto__', 'constructor', 'name', 'cause', ''),
  );
  const anything = fc.anything({
    key,
    maxDepth: 4,
    values: [
      fc.double(),
      fc.integer(),
      fc.string({ unit: 'binary' }),
      fc.boolean(),
      fc.bigInt(),
      fc.date({ noInvalidDate: true }),
      fc.constantFrom(null, undefined, -0, NaN, Infinity, /x/g),
      fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    ],
    withMap: true,
    withSet: true,
    withTypedArray: true,
    withNullPrototype: true,
  });

  it('round-trips arbitrary values through both JSON text and binary frames @slow', async () => {
    await fc.assert(fc.property(anything, survives), { numRuns: 1000 });
  });
});
