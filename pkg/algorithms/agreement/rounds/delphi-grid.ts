/**
 * The checkpoints of Delphi, and how a node computes its output from the weights on which the nodes agree.
 *
 * Level l has checkpoints at all multiples of rho_l = 2^l rho_0, for l = 0 .. L with rho_L >= Delta. On each
 * level a node supports the two checkpoints next to its input with weight 1; the weights of all others are 0.
 * The nodes approximately agree on each weight by binary agreement. Let w_l be the largest weight on level l
 * (w_-1 = 0), and x_l the weighted mean of its checkpoints. The output is the mean of all x_l, weighted by w_l
 * |w_l - w_(l-1)|.
 *
 * Let the honest inputs lie in [m, M] with d = M - m <= Delta, and let l* be the first level with rho_l >= d.
 * - On level l* and above, all honest nodes support a common checkpoint: the next one above m. Its weight stays
 *   1 by the validity of binary agreement. So levels above l* do not count, and the weights of the levels up to
 *   l* sum to at least 1/2 (the sum over a path from 0 to 1 is above the integral of w dw).
 * - Validity, in every round: on levels below l*, checkpoints with a weight are less than rho_l < d from an
 *   input. On l*, the only others are the neighbours of the one with weight 1, so x_l leaves the range by at
 *   most rho_l / 2, and rho_l < 2 d or l* = 0. So the output lies within [m - a, M + a], where a = max(rho_0,
 *   d).
 * - Agreement: after R rounds weights differ by at most e = 2^-R. Let K be the number of checkpoints with a
 *   weight on a level, and D the distance from the first to the last. Relative to their centre, w_l x_l changes
 *   by at most K e D, and the two other factors by 3 e D / 2 each. This gives (K + 3) D e for every level up to
 *   l*, and twice that after dividing by the sum of weights. On levels below l*, K <= 2n and D <= 3 d; on l*,
 *   K <= 3 and D <= 5 d, or 3 rho_0 if l* = 0.
 *
 * The paper's code uses n for K, Delta for D, and R = ceil(log2(2 Delta (n + 3) L / epsilon)). The bound derived
 * above may be up to 6 (L + 1) / L <= 12 times as large on the levels below l*, and up to 30 (L + 1) / ((n + 3)
 * L) <= 15 times on l*. So this lab takes 4 more rounds.
 *
 * Source: Bandarupalli, Bhat, Bagchi, Kate, Liu-Zhang, Reiter, "Delphi: Efficient asynchronous approximate
 * agreement for distributed oracles", DSN 2024 (arXiv 2405.02431), and its authors' code, which has no level L
 * and so assumes that inputs are closer than Delta. The derivation is ours.
 */
import type { ValueJson } from '../arithmetic.ts';
import {
  HALF,
  ONE,
  ZERO,
  compare,
  div,
  fraction,
  max,
  mul,
  sub,
  sum,
  type Rational,
} from '../../../core/rational.ts';
import { exactValue } from '../spread.ts';

/** The parameters of the grid, as in the experiment and the plan. */
export interface DelphiSpec {
  /** The distance between checkpoints of level 0. Above 0. */
  readonly rho0: ValueJson;
  /** Delta: the largest distance between honest inputs. At least rho0. */
  readonly delta: ValueJson;
}

/** Level and index as text: "2:-3" is the third checkpoint below 0 on level 2. */
export type Checkpoint = string;

/** The checkpoints whose weight is not 0. */
export type Weights = ReadonlyMap<Checkpoint, Rational>;

const CHECKPOINT = /^(\d{1,4}):(-?\d{1,400})$/;

/** The number of rounds added to those of the paper's code; the first comment of this file says why. */
const EXTRA_ROUNDS = 4;

export function isCheckpoint(value: unknown): value is Checkpoint {
  return typeof value === 'string' && CHECKPOINT.test(value);
}

export class DelphiGrid {
  readonly rho0: Rational;
  readonly #delta: Rational;

  constructor({ rho0, delta }: DelphiSpec) {
    this.rho0 = exactValue('rational', rho0);
    this.#delta = exactValue('rational', delta);
  }

  /** L: the number of doublings from rho_0 to at least Delta. Levels are 0 .. L. */
  get doublings(): number {
    let level = 0;
    while (compare(this.#spacing(level), this.#delta) < 0) level += 1;
    return level;
  }

  /** How many checkpoints one node supports: two on each level. */
  get supported(): number {
    return 2 * (this.doublings + 1);
  }

  /** The rounds of the paper's code: the smallest R with 2 Delta (n + 3) L <= epsilon 2^R. */
  roundsOfPaper(n: number, epsilon: Rational): number {
    const factor = fraction(2n * BigInt(n + 3) * BigInt(Math.max(1, this.doublings)));
    let wanted = div(mul(this.#delta, factor), epsilon);
    let rounds = 0;
    while (compare(wanted, ONE) > 0) {
      wanted = mul(wanted, HALF);
      rounds += 1;
    }
    return rounds;
  }

  /** The number of rounds after which outputs are proven to be within epsilon. */
  rounds(n: number, epsilon: Rational): number {
    return this.roundsOfPaper(n, epsilon) + EXTRA_ROUNDS;
  }

  /** The initial weights of a node with this input. */
  weightsOf(input: Rational): Weights {
    const weights = new Map<Checkpoint, Rational>();
    for (let level = 0; level <= this.doublings; level++) {
      const below = floor(div(input, this.#spacing(level)));
      weights.set(`${level}:${below}`, ONE);
      weights.set(`${level}:${below + 1n}`, ONE);
    }
    return weights;
  }

  /**
   * The output; undefined when no checkpoint has a weight, which happens only if there are too many liars for
   * n > 3f.
   */
  output(weights: Weights): Rational | undefined {
    const means: Rational[] = [];
    const shares: Rational[] = [];
    let lower = ZERO;
    for (let level = 0; level <= this.doublings; level++) {
      const { heaviest, mean } = this.#summarizeLevel(level, weights);
      const change = sub(heaviest, lower);
      const share = mul(heaviest, change.n < 0n ? sub(ZERO, change) : change);
      shares.push(share);
      means.push(mul(share, mean));
      lower = heaviest;
    }
    const total = sum(shares);
    return total.n === 0n ? undefined : div(sum(means), total);
  }

  /** w_l and x_l: the largest weight on a level, and the weighted mean of its checkpoints. */
  #summarizeLevel(
    level: number,
    weights: Weights,
  ): { readonly heaviest: Rational; readonly mean: Rational } {
    const moments: Rational[] = [];
    const all: Rational[] = [];
    for (const [checkpoint, weight] of weights) {
      const [, levelText, index] = CHECKPOINT.exec(checkpoint) ?? [];
      if (Number(levelText) !== level || index === undefined) continue;
      all.push(weight);
      moments.push(mul(weight, mul(fraction(BigInt(index)), this.#spacing(level))));
    }
    const total = sum(all);
    const mean = total.n === 0n ? ZERO : div(sum(moments), total);
    return { heaviest: all.reduce(max, ZERO), mean };
  }

  /** rho_l: the distance between the checkpoints of a level. */
  #spacing(level: number): Rational {
    return mul(this.rho0, fraction(1n << BigInt(level)));
  }
}

/** How far outputs may lie outside the range of the honest inputs, if these have a spread of `inputSpread`. */
export function validityRelaxation({ rho0 }: DelphiGrid, inputSpread: Rational): Rational {
  return max(rho0, inputSpread);
}

function floor({ n, d }: Rational): bigint {
  const quotient = n / d;
  return n % d < 0n ? quotient - 1n : quotient;
}
