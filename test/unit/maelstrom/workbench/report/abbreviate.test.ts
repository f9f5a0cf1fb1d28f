import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { BigJson } from '../../../../../pkg/maelstrom/json.ts';
import { abbreviateJson } from '../../../../../pkg/maelstrom/workbench/report/abbreviate.ts';

describe('abbreviateJson', () => {
  const cases: readonly (readonly [value: BigJson, max: number, text: string])[] = [
    [null, 10, 'null'],
    [{ a: [1, 'x'], b: true }, 40, '{"a":[1,"x"],"b":true}'],
    [Array.from({ length: 100 }, (_, i) => i), 80, '[0,1,2,3,4,5, 88 more, 94,95,96,97,98,99]'],
    ['long text', 6, '"long…'],
    [
      [
        [1, 2],
        [3, 4],
      ],
      6,
      '[[1,2…',
    ],
    [[], 10, '[]'],
  ];
  for (const [value, max, text] of cases) {
    it(`returns ${text} when the limit is ${max} characters`, () => {
      expect(abbreviateJson(value, max)).to.equal(text);
    });
  }

  it('stops reading properties once it reaches the length limit', () => {
    let read = 0;
    const value = Object.fromEntries(Array.from({ length: 1000 }, (_, i) => [`key ${i}`, 1]));
    const watched = new Proxy(value, {
      get: (target, key) => {
        read += 1;
        return Reflect.get(target, key) as unknown;
      },
    });
    expect(abbreviateJson(watched, 50)).to.have.length(50);
    expect(read).to.be.lessThan(10);
  });
});
