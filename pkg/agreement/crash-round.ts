/**
 * The formulas for worst-case contraction factors, from which the descriptions of the algorithms are built.
 * Every factor here is tight: the tests find an adversary that attains it by exhaustive search.
 */
import { isAverage, type AverageName, type RuleName } from './plan.ts';
import { ONE, ZERO, fraction } from './rational.ts';
import type { Rational } from './rational.ts';

const HALF = fraction(1n, 2n);

/**
 * The worst-case factor of a synchronous round in which `crashing` of the `alive` nodes crash, each after
 * sending to any subset of the others. The spread before is that of all `alive` nodes, the spread after that of
 * the survivors.
 *
 * - No crash, or a single survivor: 0.
 * - mean: crashing/alive. midpoint: 1/2.
 * - median: 1/2 for one crash, otherwise 1, by the argument at `steadyFactor`.
 * - select: see `selectCrashFactor`.
 *
 * @param f The setting's f, which is the select step.
 * @param alive Nodes that had not crashed when the round began.
 * @param crashing How many of them crash in this round; `0 <= crashing <= alive`.
 * @returns undefined for select when more than f crash: then the run is outside its model and the select step is
 *   too short. The other averages do not depend on f. Also undefined for the neighbour rules.
 */
export function crashRoundFactor(
  rule: RuleName,
  f: number,
  alive: number,
  crashing: number,
): Rational | undefined {
  const survivors = alive - crashing;
  if (crashing === 0 || survivors <= 1) return ZERO;
  return isAverage(rule) ? CRASH_FACTORS[rule](f, survivors, crashing) : undefined;
}

/** For each rule: the factor when c nodes crash and s >= 2 survive. */
type CrashFactor = (f: number, s: number, c: number) => Rational | undefined;

const CRASH_FACTORS: Readonly<Record<AverageName, CrashFactor>> = {
  mean: (_, s, c) => fraction(BigInt(c), BigInt(s + c)),
  midpoint: () => HALF,
  select: (f, s, c) => (c <= f ? selectCrashFactor(f, s, c) : undefined),
  median: (_, __, c) => (c === 1 ? HALF : ONE),
};

/**
 * The factor of select_f when c <= f of s + c nodes crash. Let q = ceil(s/f) be the number of selected values
 * among those of the s survivors, and r = qf - s the number of further values until one more is selected:
 * - 1/(q+1) when r = 0;
 * - 1/q when r > 0 and c < r + 2;
 * - 2/(q+1) when r > 0 and c >= r + 2.
 *
 * Proof: it is enough to consider the values 0 and 1. A node with z zeros among m values selects ceil(z/f) zeros
 * of ceil(m/f) values. As c <= f, two nodes differ by at most one in either number. So their means differ by
 * (p+1)/q - p/q, or by (p+1)/q - p/(q+1) if the node with fewer zeros has the longer list. The latter is at most
 * 2/(q+1), at p = q - 1. It requires that one node receives the 0 of one crashing node and the other the 1 of
 * more than r crashing nodes. When r = 0, a node that receives the 0 of any crashing node already selects q + 1
 * values. Checked by exhaustive search for up to 16 nodes and f up to 7: every one of these settings attains its
 * factor.
 */
function selectCrashFactor(f: number, s: number, c: number): Rational {
  const q = Math.ceil(s / f);
  const r = q * f - s;
  if (r > 0 && c < r + 2) return fraction(1n, BigInt(q));
  return fraction(r === 0 ? 1n : 2n, BigInt(q + 1));
}
