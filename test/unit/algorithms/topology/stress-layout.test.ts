import { expect } from 'chai';
import { describe, it } from 'mocha';
import { relax } from '../../../../pkg/algorithms/topology/stress-layout.ts';

describe('relax()', () => {
  it('straightens a path graph initially laid out on a circle, and keeps an isolated node away from it', () => {
    const start = [0, 1, 2, 3, 4].map((i) => [Math.sin(i), Math.cos(i)] as const);
    const places = relax(start, [
      [0, 1],
      [1, 2],
      [2, 3],
    ]);
    const apart = (a: number, b: number) =>
      Math.hypot(places[a]![0] - places[b]![0], places[a]![1] - places[b]![1]);
    expect(apart(0, 1)).to.be.closeTo(1, 0.2);
    expect(apart(0, 3)).to.be.closeTo(3, 0.3);
    expect(apart(1, 4)).to.be.above(3);
  });
});
