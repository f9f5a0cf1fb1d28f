/**
 * What the mixing matrix W says about x(t + 1) = W x(t). Its rows have the sum 1, and no entry is negative.
 *
 * If some node reaches all others, W has one left eigenvector p for 1 with the sum 1 (Perron and Frobenius), and no round
 * changes p·x. The values converge to it unless the nodes that reach all others are periodic. They do so at the rate rho,
 * the second largest modulus of an eigenvalue (Xiao and Boyd 2004).
 */
import { indicesBelow, type Graph, inNeighbours } from '../../topology/graph.ts';
import { gcd } from '../../../core/rational.ts';
import { itemAt } from '../../../core/item-at.ts';
import { getOrInsert, groupBy } from '../../../core/maps.ts';

type Matrix = readonly Float64Array[];

/** Computing rho takes a multiple of n^3 steps. */
export const RATE_NODES_MAX = 200;
const SQUARINGS = 26;
const SHARE_MAX = 1e100;

/** A rate is only reported if changing the entries by this share moves it by less than the tolerance. */
const PERTURBATION = { share: 1e-13, tolerance: 5e-5 };

/** For each node, those whose values have weight in its own next one. */
function heardIn(matrix: Matrix): Graph {
  return matrix.map((row) => indicesBelow(row.length).filter((j) => itemAt(row, j) > 0));
}

/** The distances from a node to those that it reaches. */
function distancesFrom(first: number, graph: Graph): ReadonlyMap<number, number> {
  const distances = new Map([[first, 0]]);
  for (const [node, distance] of distances)
    for (const next of graph[node] ?? [])
      if (!distances.has(next)) distances.set(next, distance + 1);
  return distances;
}

/** A group of nodes that all influence each other, and hear nobody else: by their distances from one of them. */
function rootsOf(heard: Graph): ReadonlyMap<number, number> {
  const speaks = inNeighbours(heard);
  // The last node that no earlier one influences is heard only by those that it influences itself.
  const influenced = new Set<number>();
  let root = 0;
  for (const node of heard.keys()) {
    if (influenced.has(node)) continue;
    root = node;
    for (const other of distancesFrom(node, speaks).keys()) influenced.add(other);
  }
  return distancesFrom(root, heard);
}

/** The greatest common divisor of the lengths of the cycles among the roots. Above 1, the values go round for ever. */
export function periodOf(matrix: Matrix): number {
  const heard = heardIn(matrix);
  const roots = rootsOf(heard);
  let period = 0n;
  for (const [node, distance] of roots)
    for (const sender of heard[node] ?? [])
      period = gcd(period, BigInt(distance + 1 - (roots.get(sender) ?? 0)));
  return Number(period);
}

/**
 * The left eigenvector p, by elimination without subtraction (Grassmann, Taksar, Heyman 1985).
 * @param matrix Some node must reach all others.
 */
export function influenceOf(matrix: Matrix): Float64Array {
  const roots = [...rootsOf(heardIn(matrix)).keys()];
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
    // Along a line, the shares can grow exponentially.
    shares = next > SHARE_MAX ? [...shares.map((share) => share / next), 1] : [...shares, next];
  }
  const total = shares.reduce((sum, share) => sum + share, 0);
  const influence = new Float64Array(matrix.length);
  for (const [place, node] of roots.entries()) influence[node] = itemAt(shares, place) / total;
  return influence;
}

/**
 * rho, or at most a millionth more. The eigenvalues of W are those of its strongly connected parts, so each part is
 * examined by itself. That keeps a long one-way chain from underflowing.
 * @returns undefined for more than `RATE_NODES_MAX` nodes, or if rounding errors could change the result.
 */
export function convergenceRate(matrix: Matrix, influence: Float64Array): number | undefined {
  if (matrix.length > RATE_NODES_MAX) return undefined;
  const heard = heardIn(matrix);
  const reached = heard.map((_, node) => distancesFrom(node, heard));
  const parts = groupBy(heard.keys(), (node) =>
    reached.findIndex((own, other) => own.has(node) && itemAt(reached, node).has(other)),
  );
  const rates = [...parts.values()].map((nodes) => {
    const block = nodes.map((i) => Float64Array.from(nodes, (j) => itemAt(itemAt(matrix, i), j)));
    // Only the roots have the eigenvalue 1, which subtracting p removes. The other nodes have no influence.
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
 * Whether a strongly connected matrix is similar to the symmetric one with the entries sqrt(w_ij w_ji), whose eigenvalues
 * aren't sensitive to rounding. This works with logarithms, because p can be too small for a double.
 */
function hasDetailedBalance(block: Matrix): boolean {
  const heard = heardIn(block);
  const logShares = new Map([[0, 0]]);
  for (const [i, own] of logShares) {
    for (const j of itemAt(heard, i)) {
      const implied = own + Math.log(itemAt(itemAt(block, i), j) / itemAt(itemAt(block, j), i));
      if (!(Math.abs(implied - getOrInsert(logShares, j, () => implied)) < 1e-10)) return false;
    }
  }
  return true;
}

/** The k-th root of the norm of the k-th power falls toward the spectral radius (Gelfand's formula). */
function spectralRadius(matrix: Matrix): number {
  let power = matrix;
  let logarithm = 0;
  for (let squarings = 0; squarings <= SQUARINGS; squarings++) {
    const norm = Math.hypot(...power.map((row) => Math.hypot(...row)));
    // What is left of a matrix that brings all values together at once is rounding.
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
 * Whether p_i w_ij = p_j w_ji, as for equal weights on a graph without directions, and for every symmetric matrix. Then each
 * single round multiplies the distance from the limit by at most rho, in the Euclidean norm with the weights p.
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
