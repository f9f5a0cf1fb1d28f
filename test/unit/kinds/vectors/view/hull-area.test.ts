import { expect } from 'chai';
import { describe, it } from 'mocha';
import { hullArea } from '../../../../../pkg/kinds/vectors/view/hull-area.ts';

describe('hullArea', () => {
  it('returns the convex hull or bounding box as a y range for each x coordinate', () => {
    const diamond = [
      [1, 0],
      [0, 1],
      [2, 1],
      [1, 2],
      [1, 1],
    ] as const;
    expect(hullArea(diamond, 'hull')).to.deep.equal([
      [0, 1, 1],
      [1, 0, 2],
      [2, 1, 1],
    ]);
    expect(hullArea(diamond, 'box')).to.deep.equal([
      [0, 0, 2],
      [2, 0, 2],
    ]);
  });

  it('returns a line for collinear points, and an empty array for no points', () => {
    const upright = [
      [1, 0],
      [1, 3],
    ] as const;
    expect(hullArea(upright, 'hull')).to.deep.equal([[1, 0, 3]]);
    expect(hullArea([], 'hull')).to.deep.equal([]);
  });
});
