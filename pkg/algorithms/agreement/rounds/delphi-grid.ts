/**
 * Delphi's checkpoints, and how a node computes its output from the agreed weights.
 *
 * Level l has a checkpoint at every multiple of rho_l = 2^l rho_0, for l = 0 .. L, where rho_L >= Delta. On each level,
 * a node gives weight 1 to the two checkpoints on either side of its input and weight 0 to the rest. The nodes then run
 * binary approximate agreement on each weight. Let w_l be the largest weight on level l (w_-1 = 0), and let x_l be the
 * weighted mean of its checkpoints. The output is the mean of all x_l, weighted by w_l |w_l - w_(l-1)|.
 *
 * Suppose the honest inputs are in [m, M] with d = M - m <= Delta, and let l* be the first level with rho_l >= d.
 * - On level l* and above, all honest nodes support a common checkpoint, namely the first one above m. By the validity
 *   of binary agreement, that checkpoint's weight stays 1. So levels above l* contribute nothing, and the weights of
 *   the levels up to l* sum to at least 1/2 (the sum along a path from 0 to 1 exceeds the integral of w dw).
 * - Validity holds in every round. On levels below l*, any checkpoint with nonzero weight is less than rho_l < d from
 *   an input. On level l*, the only other such checkpoints are adjacent to the one with weight 1, so x_l leaves the
 *   range by at most rho_l / 2, and either rho_l < 2 d or l* = 0. So the output is in [m - a, M + a], where
 *   a = max(rho_0, d).
 * - Agreement: after R rounds, weights differ by at most e = 2^-R. Let K be the number of checkpoints with nonzero
 *   weight on a level, and let D be the distance from the first such checkpoint to the last. Relative to the center of
 *   those checkpoints, w_l x_l changes by at most K e D, and the other two factors change by at most 3 e D / 2 each.
 *   This gives (K + 3) D e for each level up to l*, and twice that after dividing by the sum of the weights. On levels
 *   below l*, K <= 2n and D <= 3 d. On level l*, K <= 3 and D <= 5 d (or 3 rho_0 if l* = 0).
 *
 * The authors' implementation uses n for K, Delta for D, and R = ceil(log2(2 Delta (n + 3) L / epsilon)). Our bound can
 * be up to 6 (L + 1) / L <= 12 times as large on levels below l*, and up to 30 (L + 1) / ((n + 3) L) <= 15 times as
 * large on level l*. We therefore run 4 extra rounds.
 *
 * Source: Bandarupalli, Bhat, Bagchi, Kate, Liu-Zhang, Reiter, "Delphi: Efficient asynchronous approximate agreement
 * for distributed oracles", DSN 2024 (arXiv 2405.02431), and the authors' implementation, which omits level L and so
 * assumes that the inputs are less than Delta apart. The derivation above is our own.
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

/** The grid parameters, as they appear in the experiment file and the plan. */
export interface DelphiSpec {
  /** The spacing between checkpoints on level 0. Must be positive. */
  readonly rho0: ValueJson;
  /** The maximum distance between honest inputs (Delta in the paper). Must be at least rho0. */
  readonly delta: ValueJson;
}

/** A level and an index, encoded as a string. For example, "2:-3" is the third checkpoint below 0 on level 2. */
export type Checkpoint = string;

/** Maps each checkpoint to its weight, omitting checkpoints with weight 0. */
export type Weights = ReadonlyMap<Checkpoint, Rational>;

const CHECKPOINT = /^(\d{1,4}):(-?\d{1,400})$/;

/** We run this many more rounds than the authors' implementation does. See the comment at the top of this file. */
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

  /** L, the number of times rho_0 must be doubled to reach Delta. Levels are numbered from 0 to L. */
  get doublings(): number {
    let level = 0;
    while (compare(this.#spacing(level), this.#delta) < 0) level += 1;
    return level;
  }

  /** The number of checkpoints to which a node initially gives weight 1 (two per level). */
  get supported(): number {
    return 2 * (this.doublings + 1);
  }

  /** Returns the round count in the authors' implementation: the smallest R with 2 Delta (n + 3) L <= epsilon 2^R. */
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

  /** Returns the number of rounds that guarantees the outputs are within epsilon of each other. */
  rounds(n: number, epsilon: Rational): number {
    return this.roundsOfPaper(n, epsilon) + EXTRA_ROUNDS;
  }

  /** Returns the initial weights for a node with this input. */
  weightsOf(input: Rational): Weights {
    const weights = new Map<Checkpoint, Rational>();
    for (let level = 0; level <= this.doublings; level++) {
      const below = floor(div(input, this.#spacing(level)));
      weights.set(`${level}:${below}`, ONE);
      weights.set(`${level}:${below + 1n}`, ONE);
    }
    return weights;
  }

  /** Returns the output, or undefined if every weight is 0. That only happens if n > 3f is violated. */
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

  /** Returns w_l, the largest weight on a level, and x_l, the weighted mean of its checkpoints. */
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

  /** Returns rho_l, the spacing between checkpoints on a level. */
  #spacing(level: number): Rational {
    return mul(this.rho0, fraction(1n << BigInt(level)));
  }
}

/** Returns how far outputs can be outside the range of honest inputs, given the spread of those inputs. */
export function validityRelaxation({ rho0 }: DelphiGrid, inputSpread: Rational): Rational {
  return max(rho0, inputSpread);
}

function floor({ n, d }: Rational): bigint {
  const quotient = n / d;
  return n % d < 0n ? quotient - 1n : quotient;
}
