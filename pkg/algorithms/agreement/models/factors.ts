/**
 * The formulas for worst-case contraction factors, from which the descriptions of the algorithms are built.
 * Every factor here is tight: the tests find an adversary that attains it by exhaustive search.
 */
import { largestProduct, selectedCount } from '../multiset.ts';
import { isAverage, type AgreementSetting, type AverageName, type RuleName } from '../plan.ts';
import { HALF, ONE, ZERO, fraction, max, type Rational } from '../../../core/rational.ts';

/**
 * The factor of an algorithm whose worst case is the same in every round. It follows from two numbers: after
 * trimming, two nodes average `kept` values each, which differ in at most `differing` of them.
 * - mean: differing/kept; select: one of c(kept, differing) selected values differs.
 * - midpoint: 1/2, as some value is common to both.
 * - median: 1, except 1/2 when `kept` is even and one value differs. In that case the numbers of values above
 *   any threshold differ by at most 1, but moving both middle values across it takes 2.
 * - the neighbour rules: 1.
 */
export function steadyFactor(rule: RuleName, kept: number, differing: number): Rational {
  if (!isAverage(rule)) return ONE;
  return {
    mean: fraction(BigInt(differing), BigInt(kept)),
    midpoint: HALF,
    select: fraction(1n, BigInt(selectedCount(kept, differing))),
    median: kept % 2 === 0 && differing === 1 ? HALF : ONE,
  }[rule];
}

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

/**
 * The worst round in a run with at most f crashes. It is a first round. A later round with fewer live nodes is
 * no worse than a first round with as many survivors, as no factor decreases with the number of crashes if the
 * number of survivors is the same. The whole run does better: see `worstCaseSpread`. O(f).
 */
export function worstCrashRound({ rule, n, f }: AgreementSetting): Rational {
  return Array.from(
    { length: f },
    (_, index) => crashRoundFactor(rule, f, n, index + 1) ?? ONE,
  ).reduce(max, ZERO);
}

/**
 * `Algorithm.runRatios` of sync-crash. The f crashes are distributed over the rounds in the worst way: ratio R
 * is the maximum of the products of `crashRoundFactor`, and 0 from R = f + 1 on, for any rule. That no run is
 * worse follows round by round. That some run is as bad is checked by trying all runs of up to 5 nodes.
 *
 * Dynamic programming over the number of crashes left: with `left` of them, n - f + left nodes are alive. A
 * round without a crash makes the ratio 0, so only rounds with crashes are considered. O(f^2) per ratio.
 * Intermediate fractions are not reduced, as that would take most of the time.
 */
export function* crashRatios({ rule, n, f }: AgreementSetting): Generator<Rational, void> {
  const factors = Array.from({ length: f + 1 }, (_, left) =>
    Array.from(
      { length: left },
      (__, index) => crashRoundFactor(rule, f, n - f + left, index + 1) ?? ONE,
    ),
  );
  let worst: readonly Rational[] = factors.map(() => ONE);
  for (let round = 1; round <= f + 1; round++) {
    const later = worst;
    worst = factors.map((row, left) =>
      row
        .map((factor, index) => unreducedProduct(factor, later[left - index - 1] ?? ZERO))
        .reduce(max, ZERO),
    );
    const { n: upper, d: lower } = worst[f] ?? ZERO;
    yield fraction(upper, lower);
  }
}

/** Sufficient for `compare`, `max` and further products. */
function unreducedProduct(a: Rational, b: Rational): Rational {
  return { n: a.n * b.n, d: a.d * b.d };
}

/**
 * `Algorithm.runRatios` of sync-gradecast. If t_r liars do their harm in round r, a share of t_r / (n - 2t)
 * remains, and each of the t liars can do harm only once. After t + 1 rounds nothing is left.
 */
export function* gradecastRatios({ n, f }: AgreementSetting): Generator<Rational, void> {
  const kept = BigInt(n - 2 * f);
  for (let rounds = 1; rounds <= f; rounds++) {
    yield fraction(largestProduct(f, rounds), kept ** BigInt(rounds));
  }
  yield ZERO;
}
