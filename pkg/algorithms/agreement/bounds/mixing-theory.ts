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

type Matrix = readonly Float64Array[];

/** Computing rho takes a multiple of n^3 steps. */
export const RATE_NODES_MAX = 200;
const SQUARINGS = 26;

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
  const shares = [1];
  for (let j = 1; j < roots.length; j++)
    shares.push(shares.reduce((sum, share, i) => sum + share * itemAt(itemAt(rows, i), j), 0));
  const total = shares.reduce((sum, share) => sum + share, 0);
  const influence = new Float64Array(matrix.length);
  for (const [place, node] of roots.entries()) influence[node] = itemAt(shares, place) / total;
  return influence;
}

/**
 * rho, or at most a millionth more: the k-th root of the norm of (W - 1 p)^k, which falls towards it (Gelfand's formula).
 * @returns undefined for more than `RATE_NODES_MAX` nodes.
 */
export function convergenceRate(matrix: Matrix, influence: Float64Array): number | undefined {
  if (matrix.length > RATE_NODES_MAX) return undefined;
  let power: Matrix = matrix.map((row) => row.map((weight, j) => weight - itemAt(influence, j)));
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
