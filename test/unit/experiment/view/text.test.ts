import { count, wrap } from '../../../../pkg/core/wording.ts';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { truncate } from '../../../../pkg/experiment/view/text.ts';
import { formatShort } from '../../../../pkg/core/rounding.ts';

describe('formatShort', () => {
  const cases: readonly [value: number, want: string][] = [
    [0, '0'],
    [-0, '0'],
    [1, '1'],
    [0.1, '0.1'],
    [0.1 + 0.2, '0.3'],
    [1 / 3, '0.3333333'],
    [-2 / 3, '-0.6666667'],
    [0.0001, '0.0001'],
    [0.000_099_99, '0.00009999'],
    [0.000_009_99, '9.99e-6'],
    [123_456.789, '123456.8'],
    [999_999, '999999'],
    [1e6, '1e6'],
    [-1e9, '-1e9'],
    [5e-324, '5e-324'],
    [Infinity, 'Infinity'],
    [Number.NaN, 'NaN'],
  ];
  for (const [value, want] of cases) {
    it(`writes ${value} as ${want}`, () => expect(formatShort(value, 7)).to.equal(want));
  }

  it('uses the requested number of significant digits', () => {
    expect(formatShort(0.123_456_789, 4)).to.equal('0.1235');
    expect(formatShort(123_456.789, 4)).to.equal('123500');
  });
});

describe('count()', () => {
  it('uses the singular only for 1', () => {
    expect([0, 1, 2].map((n) => count(n, 'send'))).to.deep.equal(['0 sends', '1 send', '2 sends']);
  });
});

describe('wrap()', () => {
  const cases: readonly [text: string, width: number, want: string[]][] = [
    ['', 20, ['']],
    ['all on one line', 20, ['all on one line']],
    ['exactly ten', 11, ['exactly ten']],
    ['exactly ten', 10, ['exactly', 'ten']],
    ['a  b\n c', 20, ['a b c']],
    ['abcdefghijklmnop qr', 10, ['abcdefghij', 'klmnop qr']],
    ['x abcdefghijklmnop', 10, ['x', 'abcdefghij', 'klmnop']],
    ['[1000,2,3,4000]', 10, ['[1000,2,3,', '4000]']],
    ['too narrow for anybody', 1, ['too narrow', 'for', 'anybody']],
    ['as long as it likes', Infinity, ['as long as it likes']],
  ];
  for (const [text, width, want] of cases) {
    it(`wraps ${JSON.stringify(text)} at width ${width} into a ${want.length}-line result`, () => {
      expect(wrap(text, width)).to.deep.equal(want);
    });
  }

  it('keeps all non-whitespace characters and stays within the width', async () => {
    await fc.assert(
      fc.property(
        fc.string({ maxLength: 200 }),
        fc.integer({ min: 10, max: 50 }),
        (text, width) => {
          const lines = wrap(text, width);
          expect(lines.every((line) => line.length <= width)).to.equal(true);
          expect(lines.join('').replaceAll(/\s/g, '')).to.equal(text.replaceAll(/\s/g, ''));
        },
      ),
    );
  });
});

describe('truncate()', () => {
  it('joins text into one line and marks truncation with an ellipsis', () => {
    expect(truncate('  just fits', 11)).to.equal('  just fits');
    expect(truncate('  too long', 9)).to.equal('  too lo…');
    expect(truncate('a\n  b\nc', 80)).to.equal('a b c');
    expect(truncate('abc', 0)).to.equal('…');
  });

  it('keeps spaces that are not next to a line break, however many there are', () => {
    expect(truncate(`a \r\n\n b${' '.repeat(2_000_000)}c`, 6)).to.equal('a b  …');
  });
});
