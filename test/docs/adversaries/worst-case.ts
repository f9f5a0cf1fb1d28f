/**
 * Builds each algorithm's worst-case experiment: the inputs, split, and adversary that attain its proven factor in
 * every round. The other adversaries are measured with the same setup.
 *
 * `test/paper/agreement-attained.test.ts` checks that the measured and proven factors are equal.
 */
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import type { AgreementSetting } from '../../../pkg/algorithms/agreement/plan.ts';
import { ONE, compare, mul, toText, type Rational } from '../../../pkg/core/rational.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { invariant } from '../../../pkg/core/errors.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

/** An epsilon that's smaller than any nonzero spread these runs can produce. */
const TINY = '1e-300';

/** Assigns each node an input of 0 or 1, with the faulty nodes last. */
export function worstInputs(setting: AgreementSetting): readonly number[] {
  const { model, n, f } = setting;
  if (model !== 'sync-omission') return splitInputs(n, lowNodes(setting));
  const { sound, faulty } = omissionLows(setting);
  return [...splitInputs(n - f, sound), ...splitInputs(f, faulty)];
}

/**
 * Returns how many of the s = n - f correct nodes and the f faulty nodes start with 0 in sync-omission under
 * `own-side`. Each side (low or high) averages the values from the correct nodes and from its own faulty nodes. Every
 * node stays on its side, so the next round is just as bad.
 *
 * For `mean` and `midpoint`, the correct nodes are low and the faulty ones are high. The low side computes 0, and the
 * high side computes f/n or 1/2, respectively.
 *
 * For `select`, q, r, and the two cases come from `selectCrashFactor` (`algorithms/agreement/models/factors.ts`). To
 * attain 2/(q + 1), (q - 1)f correct nodes and one faulty node are low. The low side sees s + 1 <= qf values and
 * selects q, all of them 0. The high side sees s + f - 1 > qf values and selects q + 1, of which q - 1 are 0. To attain
 * 1/q or 1/(q + 1), only one faulty node is low. The low side sees s + 1 values and its selection includes a single 0,
 * while the high side computes 1.
 *
 * For `median`, the correct nodes are split in half, so that one faulty node at each end, or two at the same end, can
 * move the median.
 */
function omissionLows({ rule, n, f }: AgreementSetting): { sound: number; faulty: number } {
  const s = n - f;
  const q = Math.ceil(s / f);
  const r = q * f - s;
  if (rule === 'select') return { sound: r > 0 && f >= r + 2 ? (q - 1) * f : 0, faulty: 1 };
  if (rule === 'median') return { sound: Math.ceil(s / 2), faulty: f >= 2 && s % 2 === 0 ? 1 : 0 };
  return { sound: s, faulty: 0 };
}

/** Returns how many non-Byzantine nodes start with 0. The rest start with 1. */
function lowNodes(setting: AgreementSetting): number {
  // With this split, nodes in the low group see only 0s after trimming, while a node that receives every value sees
  // both 0 and 1.
  if (setting.model === 'async-witness') return setting.n - 2 * setting.f;
  // Start n - 2f nodes at 0, because a forged value is accepted only if it's close to that many correct values.
  if (setting.model === 'sync-fca') return setting.n - 2 * setting.f;
  const honest = ALGORITHMS[setting.model].tolerates === 'lies' ? setting.n - setting.f : setting.n;
  return {
    // A single 0 is enough, because `select` always picks the lowest value. It picks the highest only if its stride
    // lands there.
    select: 1,
    midpoint: 1,
    // Use as many 0s as the number of values in which two nodes' views can differ. One group then sees 0s where the
    // other sees 1s.
    mean: ALGORITHMS[setting.model].selectStep(setting) || setting.f,
    median: Math.floor(honest / 2),
    // Split the nodes evenly, so that each node's neighbors hold it near its own group's value.
    'w-msr': Math.floor(honest / 2),
    iabc: Math.floor(honest / 2),
    // Default to an even split, because the worst case for a custom rule is unknown.
    own: Math.floor(honest / 2),
  }[setting.rule];
}

/** Returns the faults that attain the proven factor, for models whose worst case can recur in every round. */
export function worstFaults({ model, f }: AgreementSetting): object {
  if (model === 'async-witness') return { scheduler: { strategy: 'core-split' } };
  if (model === 'sync-fca') return { liars: { nodes: f, strategy: 'fringe' } };
  const { tolerates, timing } = ALGORITHMS[model];
  if (tolerates === 'omissions') return { liars: { nodes: f, strategy: 'own-side' } };
  if (tolerates === 'crashes') return { scheduler: { strategy: 'slow-side' } };
  const strategy = timing === 'synchronous' ? 'split-brain' : 'withhold-and-split';
  return { liars: { nodes: f, strategy } };
}

/**
 * Builds a simulated experiment that uses exact arithmetic and lasts `rounds` rounds. If the rule converges, epsilon is
 * `factor^rounds`. Otherwise, the run stops at the round limit. The exception is sync-crash, which runs f + 1 rounds
 * and ends in exact agreement.
 *
 * @param agreement Additions to or overrides for the `agreement` section.
 */
export function exactExperiment(options: {
  readonly setting: AgreementSetting;
  readonly inputs: unknown;
  readonly faults: object;
  readonly network?: object;
  readonly rounds: number;
  readonly agreement?: object | undefined;
}): AgreementConfig {
  const { setting, inputs, faults, network = {}, rounds } = options;
  const { model, rule, n, f } = setting;
  const factor = ALGORITHMS[model].factor(setting);
  const end =
    model === 'sync-crash'
      ? { stop: 'rounds', epsilon: TINY }
      : compare(factor, ONE) < 0
        ? { stop: 'rounds', epsilon: toText(power(factor, rounds)) }
        : { stop: 'master', epsilon: '1/1000', maxRounds: rounds };
  const agreement = { model, rule, f, arithmetic: 'rational', ...end, ...options.agreement };
  const nodes = { count: n, inputs };
  const sections = { nodes, agreement, network, faults };
  const text = JSON.stringify({ experiment: 'agreement', engine: 'sim', ...sections });
  const config: ExperimentConfig = loadConfig({ file: 'worst-case.yaml', text });
  invariant(config.experiment === 'agreement', 'it says so');
  return config;
}

/** Gives the first `lows` nodes an input of 0, and the rest an input of 1. */
export function splitInputs(n: number, lows: number): readonly number[] {
  return Array.from({ length: n }, (_, index) => (index < lows ? 0 : 1));
}

function power(base: Rational, exponent: number): Rational {
  return Array.from({ length: exponent }, () => base).reduce(mul, ONE);
}
