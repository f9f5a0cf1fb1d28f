import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import {
  compareNumbers,
  maxInteger,
  jsonText,
  parseJson,
  parseWithDoubles,
  successor,
} from '../../../pkg/maelstrom/json.ts';

const SAFE = Number.MAX_SAFE_INTEGER;

/**
 * Generates values with large integers, and with strings that resemble the internal placeholders for those integers.
 */
const values = fc.letrec((tie) => {
  const texts = fc.oneof(
    fc.string(),
    fc.constantFrom('\u0001', '\u000112345', '\u0001\u000112345', '"\\u000112345"', '\\"\u000199'),
  );
  return {
    value: fc.oneof(
      { maxDepth: 4, depthSize: 'small' },
      fc.constantFrom(null, true, 0.5, 1e300, SAFE, -SAFE, BigInt(SAFE) + 1n, -(2n ** 70n)),
      fc.bigInt({ min: 2n ** 53n, max: 2n ** 80n }),
      fc.integer(),
      texts,
      fc.array(tie('value')),
      fc.dictionary(texts, tie('value')),
    ),
  };
}).value;

describe('the Maelstrom JSON codec', () => {
  it('preserves large integers as bigints and parses other numeric values as numbers', () => {
    const text =
      '[9007199254740991,9007199254740993,-18446744073709551616,1234567890123456.5,0.1234567890123456789,1e30]';
    const read: unknown = parseJson(text);
    const large = [9007199254740993n, -18446744073709551616n];
    const fractions = [1234567890123456.5, 0.12345678901234568, 1e30];
    expect(read).to.deep.equal([SAFE, ...large, ...fractions]);
    expect(jsonText([SAFE, ...large])).to.equal(
      '[9007199254740991,9007199254740993,-18446744073709551616]',
    );
  });

  it('distinguishes 12.0 from 12 in parseWithDoubles(), but not in parseJson()', () => {
    const text = '{"a":[12.0,12,-3.00,15e0,1.5e1,0.5,1e30,"1.0"],"2.0":18446744073709551617}';
    const written = '{"a":[12.0,12,-3.0,15.0,15.0,0.5,1e+30,"1.0"],"2.0":18446744073709551617}';
    const read: unknown = parseWithDoubles(text);
    expect(jsonText(read)).to.equal(written);
    expect(jsonText(parseWithDoubles(written))).to.equal(written);
    expect(jsonText(parseJson(text))).to.equal(written.replaceAll(/(?<=[-\d])\.0(?=[,\]])/g, ''));
    expect(() => JSON.stringify(read)).to.throw(TypeError);
  });

  it('leaves digits in strings and keys unchanged', () => {
    const value = { '12345678901234567890': '"12345678901234567890":1, 12345678901234567890' };
    expect(parseJson(JSON.stringify(value))).to.deep.equal(value);
  });

  it('round-trips arbitrary values', async () => {
    await fc.assert(
      fc.property(values, fc.constantFrom(undefined, 2), (value, indent) => {
        expect(parseJson(jsonText(value, indent))).to.deep.equal(value);
        expect(jsonText(parseWithDoubles(jsonText(value)))).to.equal(jsonText(value));
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  it('throws the standard errors for invalid JSON and circular values', () => {
    expect(() => parseJson('{"a": 12345678901234567890')).to.throw(SyntaxError);
    const circle: unknown[] = [];
    circle.push(circle);
    expect(() => jsonText(circle)).to.throw(TypeError, 'circular');
  });

  it('increments and compares integers across the safe integer limit', () => {
    expect(successor(SAFE)).to.equal(BigInt(SAFE) + 1n);
    expect(successor(-BigInt(SAFE) - 1n)).to.equal(-SAFE);
    expect(maxInteger(SAFE, 2n ** 60n)).to.equal(2n ** 60n);
    expect([2n ** 60n, 3, 2n ** 60n + 1n, -(2n ** 60n)].toSorted(compareNumbers)).to.deep.equal([
      -(2n ** 60n),
      3,
      2n ** 60n,
      2n ** 60n + 1n,
    ]);
  });
});
