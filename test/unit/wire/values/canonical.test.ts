import { isDeepStrictEqual } from 'node:util';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { errorCode } from '../../../../pkg/core/errors.ts';
import { canonicalText } from '../../../../pkg/wire/values/canonical.ts';
import { deserialize, serialize } from '../../../../pkg/wire/values/serialize.ts';

const codeOf = (act: () => unknown): string => {
  try {
    act();
    return 'none';
  } catch (error) {
    return errorCode(error);
  }
};

function tied(): unknown {
  const value: Record<string, unknown> = { name: 'a' };
  value['self'] = value;
  value['list'] = [value];
  return value;
}

describe('canonicalText', () => {
  it('writes a node\'s "ip" field before its "port" field, regardless of the original key order', () => {
    const text = '{"ip":"127.0.0.1","port":8080}';
    expect(canonicalText({ ip: '127.0.0.1', port: 8080 })).to.equal(text);
    expect(canonicalText({ port: 8080, ip: '127.0.0.1' })).to.equal(text);
  });

  it('returns the same string for structurally equal values', () => {
    const x = { b: 1, a: [2] };
    const pairs: [unknown, unknown][] = [
      [
        { a: 1, b: { d: 1, c: 2 } },
        { b: { c: 2, d: 1 }, a: 1 },
      ],
      [
        new Map([
          ['a', 1],
          ['b', 2],
        ]),
        new Map([
          ['b', 2],
          ['a', 1],
        ]),
      ],
      [new Set([[1], { a: 1 }, 'x']), new Set(['x', [1], { a: 1 }])],
      [new Set([new Set([1, 2]), 3]), new Set([3, new Set([2, 1])])],
      [
        [x, x],
        [x, { a: [2], b: 1 }],
      ],
      [
        { $: 1, a: 2 },
        { a: 2, $: 1 },
      ],
      [Buffer.from('abc'), Buffer.from('xabc').subarray(1)],
      [
        { 2: 'b', 1: 'a' },
        { 1: 'a', 2: 'b' },
      ],
    ];
    for (const [left, right] of pairs) expect(canonicalText(left)).to.equal(canonicalText(right));
  });

  it('returns different strings for different values', () => {
    const values: unknown[] = [
      [0, -0, '0', 0n, NaN, null, undefined, false, '', [], {}, [[]], [{}], [undefined]],
      [{ a: undefined }, { a: null }, { $: 'undefined' }, new Map(), new Set(), new Date(0)],
      [new Date(NaN), /a/, /a/g, '/a/', Buffer.from('a'), new Uint8Array([97]), new Error('a')],
      [[1, 2], [2, 1], [[1], 2], ['1', 2], new Set([1, 2]), new Map([[1, 2]]), { 1: 2 }],
      [Object.create(null), [1, [2]], { a: { b: 1 } }, { a: 1, b: 1 }],
    ].flat();
    expect(new Set(values.map(canonicalText)).size).to.equal(values.length);
  });

  it('encodes a circular reference as the number of levels up to its target', () => {
    expect(canonicalText(tied())).to.equal(canonicalText(tied()));
    expect(canonicalText(tied())).to.equal(
      '{"list":[{"$":"up","v":2}],"name":"a","self":{"$":"up","v":1}}',
    );
    expect(canonicalText(deserialize(serialize(tied())))).to.equal(canonicalText(tied()));
  });

  it('rejects symbols, functions, and values that are too deep or expand exponentially @slow', () => {
    let deep: unknown = 1;
    for (let level = 0; level < 10_000; level++) deep = [deep];
    let doubling: unknown = 'ha';
    for (let level = 0; level < 40; level++) doubling = [doubling, doubling];
    expect(codeOf(() => canonicalText(Symbol('s')))).to.equal('ERR_UNENCODABLE');
    expect(codeOf(() => canonicalText(deep))).to.equal('ERR_UNENCODABLE');
    expect(codeOf(() => canonicalText(doubling))).to.equal('ERR_UNENCODABLE');
    expect(codeOf(() => canonicalText({ f: () => 1 }))).to.equal('ERR_CODE_REFUSED');
  });

  it('is stable across serialization and agrees with isDeepStrictEqual @slow', async () => {
    const anything = fc.anything({
      values: [fc.nat(2), fc.constantFrom('a', '$', null, undefined, -0, 1n)],
      key: fc.constantFrom('a', 'b', '$'),
      maxDepth: 3,
      withMap: true,
      withSet: true,
      withNullPrototype: true,
    });
    await fc.assert(
      fc.property(anything, anything, (left, right) => {
        expect(canonicalText(deserialize(serialize(left)))).to.equal(canonicalText(left));
        expect(canonicalText(left) === canonicalText(right)).to.equal(
          isDeepStrictEqual(left, right),
        );
      }),
      { numRuns: 3000 },
    );
  });
});
