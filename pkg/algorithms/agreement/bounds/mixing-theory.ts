/**
 * Analyzes the iteration x(t + 1) = W x(t), where the mixing matrix W is nonnegative and each row sums to 1.
 *
 * If some node (a root) can reach every other node, W has a unique left eigenvector p with eigenvalue 1 whose entries
 * sum to 1 (Perron-Frobenius), and p·x is the same in every round. The values converge to p·x unless the roots form a
 * periodic component. The convergence rate is rho, the second largest eigenvalue modulus (Xiao and Boyd 2004).
 */
import { indicesBelow, type Graph, hopsFrom } from '../../topology/graph.ts';
import { gcd } from '../../../core/rational.ts';
import { itemAt } from '../../../core/item-at.ts';
import { getOrInsert } from '../../../core/maps.ts';
import { componentsOf } from '../../../core/components.ts';

type Matrix = readonly Float64Array[];

/** Limits the matrix size, because computing rho takes O(n^3) steps. */
export const RATE_NODES_MAX = 200;
const SQUARINGS = 26;
const SHARE_MAX = 1e100;

/** A rate is reported only if perturbing the matrix by a relative `share` changes the rate by at most `tolerance`. */
const PERTURBATION = { share: 1e-13, tolerance: 5e-5 };

/** For each node, lists the nodes whose values have a positive weight in that node's row. */
function senderGraphOf(matrix: Matrix): Graph {
  return matrix.map((row) => indicesBelow(row.length).filter((j) => itemAt(row, j) > 0));
}

/** Finds a strongly connected component with no incoming edges. Maps each member to its distance from one root. */
function rootsOf(heard: Graph): ReadonlyMap<number, number> {
  const [members = []] = componentsOf(heard.length, (node) => heard[node] ?? []);
  const hops = hopsFrom(heard, members[0] ?? 0);
  return new Map(members.map((node) => [node, itemAt(hops, node)]));
}

/** Returns the GCD of the cycle lengths in the root component. If it's above 1, the values oscillate forever. */
export function periodOf(matrix: Matrix): number {
  const heard = senderGraphOf(matrix);
  const roots = rootsOf(heard);
  let period = 0n;
  for (const [node, distance] of roots)
    for (const sender of heard[node] ?? [])
      period = gcd(period, BigInt(distance + 1 - (roots.get(sender) ?? 0)));
  return Number(period);
}

/**
 * Computes the left eigenvector p by subtraction-free elimination (Grassmann, Taksar, Heyman 1985).
 * @param matrix Must have a node that can reach all the others.
 */
export function influenceOf(matrix: Matrix): Float64Array {
  const roots = [...rootsOf(senderGraphOf(matrix)).keys()];
  const rows = roots.map((i) => Float64Array.from(roots, (j) => itemAt(itemAt(matrix, i), j)));
  for (const [last, pivot] of [...rows.entries()].slice(1).toReversed()) {
    const leaving = pivot.subarray(0, last).reduce((sum, weight) => sum + weight, 0);
    for (const row of rows.slice(0, last)) {
      const share = (row[last] = (row[last] ?? 0) / leaving);
      if (share > 0)
        for (let j = 0; j < last; j++) row[j] = (row[j] ?? 0) + share * (pivot[j] ?? 0);
    }
  }
  let shares = [1];
  for (let j = 1; j < roots.length; j++) {
    const next = shares.reduce((sum, share, i) => sum + share * itemAt(itemAt(rows, i), j), 0);
    // Rescale to avoid overflow, because the entries can grow exponentially along a path.
    shares = next > SHARE_MAX ? [...shares.map((share) => share / next), 1] : [...shares, next];
  }
  const total = shares.reduce((sum, share) => sum + share, 0);
  const influence = new Float64Array(matrix.length);
  for (const [place, node] of roots.entries()) influence[node] = itemAt(shares, place) / total;
  return influence;
}

/**
 * Computes rho, overestimating it by at most one millionth. The eigenvalues of W are the eigenvalues of its strongly
 * connected components, so we analyze each component separately. This avoids underflow on long one-way chains.
 * @returns undefined for more than `RATE_NODES_MAX` nodes, or if rounding errors could change the result.
 */
export function convergenceRate(matrix: Matrix, influence: Float64Array): number | undefined {
  if (matrix.length > RATE_NODES_MAX) return undefined;
  const heard = senderGraphOf(matrix);
  const rates = componentsOf(heard.length, (node) => heard[node] ?? []).map((nodes) => {
    const block = nodes.map((i) => Float64Array.from(nodes, (j) => itemAt(itemAt(matrix, i), j)));
    // Only the root component has eigenvalue 1, and subtracting p from each row removes it. In the other components,
    // p is 0, so the subtraction changes nothing.
    const shares = nodes.map((node) => itemAt(influence, node));
    const minus = (entry: (i: number, j: number) => number): Matrix =>
      block.map((row, i) => row.map((_, j) => entry(i, j)));
    const at = (i: number, j: number): number => itemAt(itemAt(block, i), j);
    if (hasDetailedBalance(block))
      return spectralRadius(
        minus(
          (i, j) =>
            Math.sqrt(at(i, j) * at(j, i)) -
            Math.sqrt(itemAt(shares, i)) * Math.sqrt(itemAt(shares, j)),
        ),
      );
    const [rate = 0, perturbed = 0] = [0, PERTURBATION.share].map((share) =>
      spectralRadius(
        minus(
          (i, j) =>
            (at(i, j) - itemAt(shares, j)) * (1 + share * Math.sin(i * nodes.length + j * j)),
        ),
      ),
    );
    return Math.abs(rate - perturbed) <= PERTURBATION.tolerance ? rate : Number.NaN;
  });
  const rate = Math.max(...rates);
  return Number.isNaN(rate) ? undefined : rate;
}

/**
 * Whether a strongly connected matrix is similar to the symmetric matrix with entries sqrt(w_ij w_ji), whose
 * eigenvalues aren't sensitive to rounding. We use logarithms because the entries of p can be too small for a double.
 */
function hasDetailedBalance(block: Matrix): boolean {
  const heard = senderGraphOf(block);
  const logShares = new Map([[0, 0]]);
  for (const [i, own] of logShares) {
    for (const j of itemAt(heard, i)) {
      const implied = own + Math.log(itemAt(itemAt(block, i), j) / itemAt(itemAt(block, j), i));
      if (!(Math.abs(implied - getOrInsert(logShares, j, () => implied)) < 1e-10)) return false;
    }
  }
  return true;
}

/** Uses Gelfand's formula: the k-th root of the norm of the k-th power approaches the spectral radius from above. */
function spectralRadius(matrix: Matrix): number {
  let power = matrix;
  let logarithm = 0;
  for (let squarings = 0; squarings <= SQUARINGS; squarings++) {
    const norm = Math.hypot(...power.map((row) => Math.hypot(...row)));
    // Treat a tiny norm as 0. If the matrix makes all values equal in one round, the norm is just rounding error.
    if (norm <= (squarings === 0 ? 1e-14 : 0)) return 0;
    logarithm += Math.log(norm) / 2 ** squarings;
    power = squared(power.map((row) => row.map((entry) => entry / norm)));
  }
  return Math.exp(logarithm);
}

function squared(matrix: Matrix): Matrix {
  return matrix.map((row) => {
    const result = new Float64Array(row.length);
    for (const [k, other] of matrix.entries()) {
      const factor = row[k] ?? 0;
      for (let j = 0; j < result.length; j++)
        result[j] = (result[j] ?? 0) + factor * (other[j] ?? 0);
    }
    return result;
  });
}

/**
 * Whether p_i w_ij = p_j w_ji, which holds for any symmetric matrix and for equal weights on an undirected graph. If
 * so, each round multiplies the distance from the limit by at most rho, in the p-weighted Euclidean norm.
 */
export function isReversible(matrix: Matrix, influence: Float64Array): boolean {
  const flow = (i: number, j: number): number =>
    itemAt(influence, i) * itemAt(itemAt(matrix, i), j);
  return (
    influence.every((share) => share > 0) &&
    matrix.every((row, i) =>
      row.every((_, j) => Math.abs(flow(i, j) - flow(j, i)) <= 1e-12 * flow(i, j)),
    )
  );
}
