/**
 * Formulas for the worst-case contraction factors used in the algorithm descriptions. Every factor is tight, and the
 * tests use exhaustive search to find an adversary that attains it.
 */
import { largestProduct, selectedCount } from '../multiset.ts';
import { isAverage, type AgreementSetting, type AverageName, type RuleName } from '../plan.ts';
import { HALF, ONE, ZERO, fraction, max, type Rational } from '../../../core/rational.ts';

/**
 * Returns the factor for an algorithm whose worst case is the same in every round. After trimming, any two nodes each
 * average `kept` values, and at most `differing` of those values differ.
 * - mean: differing/kept.
 * - select: 1/selectedCount(kept, differing), because only one of the selected values differs.
 * - midpoint: 1/2, because the nodes have at least one value in common.
 * - median: 1, except that the factor is 1/2 if `kept` is even and one value differs. In that case, for any
 *   threshold, one node has at most one more value above it than the other node does. It would take two more to move
 *   both middle values across the threshold.
 * - neighbor rules: 1.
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
 * Returns the worst-case factor for a synchronous round in which `crashing` of the `alive` nodes crash, each after
 * sending to any subset of its peers. The factor compares the survivors' spread to the spread of all `alive` nodes.
 *
 * - No crashes, or a single survivor: 0.
 * - mean: crashing/alive. midpoint: 1/2.
 * - median: 1/2 for one crash and 1 otherwise, by the same argument as in `steadyFactor`.
 * - select: see `selectCrashFactor`.
 *
 * @param f The setting's f, which is also the select step.
 * @param alive The number of live nodes at the start of the round.
 * @param crashing The number of nodes that crash in this round, from 0 to `alive`.
 * @returns undefined for the neighbor rules. Also undefined for select if more than f nodes crash, because the run is
 *   then outside the fault model and the select step is too small. The other averaging rules don't depend on f.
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

/** Computes a rule's factor when c nodes crash and s >= 2 nodes survive. */
type CrashFactor = (f: number, s: number, c: number) => Rational | undefined;

const CRASH_FACTORS: Readonly<Record<AverageName, CrashFactor>> = {
  mean: (_, s, c) => fraction(BigInt(c), BigInt(s + c)),
  midpoint: () => HALF,
  select: (f, s, c) => (c <= f ? selectCrashFactor(f, s, c) : undefined),
  median: (_, __, c) => (c === 1 ? HALF : ONE),
};

/**
 * Returns the factor for select_f when c <= f of s + c nodes crash. Let q = ceil(s/f) be the number of values selected
 * from the s survivors, and let r = qf - s be the number of values that can be added without increasing that count.
 * - If r = 0, the factor is 1/(q+1).
 * - If r > 0 and c < r + 2, the factor is 1/q.
 * - If r > 0 and c >= r + 2, the factor is 2/(q+1).
 *
 * Proof: it suffices to consider the values 0 and 1. A node with z zeros among m values selects ceil(m/f) values, of
 * which ceil(z/f) are zeros. Since c <= f, two nodes differ by at most one in each count. So their means differ by
 * (p+1)/q - p/q, or by (p+1)/q - p/(q+1) if the node with fewer zeros has the longer list. The second difference is at
 * most 2/(q+1), at p = q - 1. That case requires one node to receive a 0 from one crashing node, and the other node to
 * receive a 1 from more than r crashing nodes. When r = 0, a node that receives a 0 from any crashing node already
 * selects q + 1 values.
 *
 * Exhaustive search confirms that the factor is attained in every setting with up to 16 nodes and f up to 7.
 */
function selectCrashFactor(f: number, s: number, c: number): Rational {
  const q = Math.ceil(s / f);
  const r = q * f - s;
  if (r > 0 && c < r + 2) return fraction(1n, BigInt(q));
  return fraction(r === 0 ? 1n : 2n, BigInt(q + 1));
}

/**
 * Returns the factor for the worst round in a run with at most f crashes. We only need to consider the first round. For
 * a fixed number of survivors, more crashes never lower the factor, so a later round is no worse than a first round
 * with the same number of survivors. The run as a whole converges faster (see `worstCaseSpread`). O(f).
 */
export function worstCrashRound({ rule, n, f }: AgreementSetting): Rational {
  return Array.from(
    { length: f },
    (_, index) => crashRoundFactor(rule, f, n, index + 1) ?? ONE,
  ).reduce(max, ZERO);
}

/**
 * Implements `Algorithm.runRatios` for sync-crash. The ratio for R rounds is the maximum product of `crashRoundFactor`
 * over all ways to distribute f crashes among the rounds. For every rule, the ratio is 0 once R >= f + 1. The upper
 * bound follows by induction on the rounds. We check that it's tight by enumerating all runs with up to 5 nodes.
 *
 * This uses dynamic programming over the number of remaining crashes. With `left` crashes remaining, n - f + left nodes
 * are alive. A crash-free round makes the ratio 0, so we only consider rounds with crashes. Each ratio takes O(f^2)
 * steps. We don't reduce intermediate fractions, because that would dominate the running time.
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

/** Multiplies without reducing. The result is still valid for `compare`, `max`, and further multiplication. */
function unreducedProduct(a: Rational, b: Rational): Rational {
  return { n: a.n * b.n, d: a.d * b.d };
}

/**
 * Implements `Algorithm.runRatios` for sync-gradecast. If t_r Byzantine nodes equivocate in round r, the spread is
 * multiplied by t_r / (n - 2t). Each of the t nodes can equivocate only once, so the spread is 0 after t + 1 rounds.
 */
export function* gradecastRatios({ n, f }: AgreementSetting): Generator<Rational, void> {
  const kept = BigInt(n - 2 * f);
  for (let rounds = 1; rounds <= f; rounds++) {
    yield fraction(largestProduct(f, rounds), kept ** BigInt(rounds));
  }
  yield ZERO;
}
