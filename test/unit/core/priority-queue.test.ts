import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { PriorityQueue } from '../../../pkg/core/priority-queue.ts';

describe('a priority queue', () => {
  it('pops items in priority order, and breaks ties by insertion order', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.oneof(fc.nat(9), fc.nat(999)), { maxLength: 200, size: 'max' }),
        (numbers) => {
          const queue = new PriorityQueue<readonly [number, number]>();
          for (const [i, at] of numbers.entries()) queue.push(at, [at, i]);
          const taken = numbers.map(() => queue.pop());
          const expected = numbers
            .map((at, i) => [at, i] as const)
            .toSorted(([a, i], [b, j]) => a - b || i - j);
          expect(taken).to.deep.equal(expected);
          expect(queue.pop()).to.equal(undefined);
          expect(queue.nextAt).to.equal(Infinity);
        },
      ),
    );
  });
});
