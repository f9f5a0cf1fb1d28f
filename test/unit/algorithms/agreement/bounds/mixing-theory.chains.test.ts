/** Long chains make good test cases because their eigenvalues have closed forms but are hard to compute numerically. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  convergenceRate,
  influenceOf,
} from '../../../../../pkg/algorithms/agreement/bounds/mixing-theory.ts';

/**
 * Builds the weight matrix for a chain of n nodes. `weights` holds each node's relative weights for its predecessor,
 * itself, and its successor.
 */
function chain(n: number, weights: readonly number[]): Float64Array[] {
  return Array.from({ length: n }, (_, i) => {
    const row = Float64Array.from({ length: n }, (__, j) => weights[j - i + 1] ?? 0);
    const total = row.reduce((sum, weight) => sum + weight);
    return row.map((weight) => weight / total);
  });
}

describe('the convergence rate of a chain @slow', () => {
  it('equals the weight that a node gives itself when values flow in only one direction', () => {
    const matrix = chain(60, [1, 1, 0]);
    expect(convergenceRate(matrix, influenceOf(matrix))).to.be.closeTo(0.5, 1e-6);
  });

  for (const weights of [
    [99, 20, 1],
    [1, 20, 99],
  ]) {
    it(`matches the Toeplitz matrix formula for the weights ${weights.join(', ')}`, () => {
      const matrix = chain(200, weights);
      const influence = influenceOf(matrix);
      expect(influence.reduce((sum, share) => sum + share)).to.be.closeTo(1, 1e-12);
      expect(convergenceRate(matrix, influence)).to.be.closeTo(
        (20 + 2 * Math.sqrt(99)) / 120,
        1e-4,
      );
    });
  }
});
