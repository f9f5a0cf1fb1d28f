/** Rules on inputs, epsilon and the number of rounds. */
import { provenFactor } from '../../../algorithms/agreement/bounds/contraction.ts';
import { checkResilience } from '../../../algorithms/agreement/bounds/resilience.ts';
import { nodeCount } from '../../../experiment/schema/nodes.ts';
import type { ConfigRule, Refuse } from '../../../experiment/schema/rules/rule.ts';
import { ALGORITHMS } from '../../../algorithms/agreement/models/registry.ts';
import { MODEL_SUPPORT } from '../models/registry.ts';
import { inputSpread, isRefusedAnyway, misplacedTexts } from '../numbers.ts';
import { provenRounds } from '../rounds.ts';
import { type AgreementExperiment, inputBounds, settingOf } from '../schema.ts';

export const numberRules: readonly ConfigRule<AgreementExperiment>[] = [
  {
    doc:
      'Only with `agreement.arithmetic: rational`, inputs and epsilon may be texts such as `"1/3"`. There a number ' +
      'stands for its decimal text: 0.1 is 1/10.',
    reads: ['nodes', 'agreement.arithmetic', 'agreement.epsilon'],
    check(experiment, refuse) {
      for (const path of misplacedTexts(experiment)) {
        refuse(path, 'expected a number; texts need agreement.arithmetic: rational');
      }
    },
  },
  {
    doc:
      'With `float`, epsilon is at least n times the gap between the largest input and the next double. Below ' +
      'that, nodes can stay apart forever.',
    reads: ['nodes', 'agreement.arithmetic', 'agreement.epsilon'],
    // The mean of two neighbouring doubles is one of the two, and rounding adds up to one such step per node.
    check(experiment, refuse) {
      const { arithmetic, epsilon } = experiment.agreement;
      if (arithmetic === 'rational' || typeof epsilon !== 'number') return;
      const n = nodeCount(experiment);
      const largest = Math.max(...inputBounds(experiment).map((value) => Math.abs(Number(value))));
      const gap = gapAbove(largest);
      if (!(epsilon < n * gap)) return;
      refuse(
        'agreement.epsilon',
        `the largest input, ${largest}, lies ${gap} from the next double, and means of ${n} such values may ` +
          `never get nearer than ${n * gap}; use a larger epsilon, or agreement.arithmetic: rational`,
      );
    },
  },
  {
    doc:
      '`agreement.stop: rounds` and `local` need a rule with a proven factor, unless the inputs lie within epsilon ' +
      'already (`rounds`). They take at most `agreement.maxRounds`; `local` takes one more, for the estimate.',
    reads: ['nodes', 'agreement'],
    check: checkRounds,
  },
];

/** Nodes that stop by themselves need a proven number of rounds. */
function checkRounds(experiment: AgreementExperiment, refuse: Refuse): void {
  const { stop, maxRounds, model, delphi } = experiment.agreement;
  if (stop === 'master') return;
  const own = MODEL_SUPPORT[model].checkRounds;
  if (own !== undefined) return own(experiment, refuse);
  if (delphi !== undefined || isRefusedAnyway(experiment)) return;
  const setting = settingOf(experiment);
  const tolerated = checkResilience(setting, stop).holds;
  const limit = stop === 'local' ? maxRounds - 1 : maxRounds;
  const rounds = provenRounds(experiment, inputSpread(experiment), limit);
  const fail = (message: string): void => refuse('agreement.stop', message);
  // Outside the model nothing is proven anyway, and every node goes on to maxRounds.
  if (stop === 'local' && !tolerated) return;
  const isOwn = setting.rule === 'own';
  const unproven =
    (ALGORITHMS[model].factorByCrashes !== true || isOwn) && provenFactor(setting) === undefined;
  // A node that estimates the rounds by itself needs the factor, however close the inputs are.
  if (rounds !== undefined && !(stop === 'local' && unproven)) return;
  if (isOwn && setting.claimed === undefined) {
    fail(
      'agreement.rule claims no factor, so the number of rounds cannot be known; use stop: master, or add the ' +
        'claim: rule: {file: ..., factor: 1/2}',
    );
  } else if (unproven) {
    fail(
      `with n = ${setting.n} and f = ${setting.f}, theory does not say how many rounds ${setting.rule} needs in ` +
        `${model}; set stop: master`,
    );
  } else
    fail(`more rounds are needed than agreement.maxRounds = ${maxRounds}; raise it, or epsilon`);
}

/** The distance from a double, at least 0, to the next larger one. */
function gapAbove(value: number): number {
  const bits = new DataView(new ArrayBuffer(8));
  bits.setFloat64(0, value);
  bits.setBigUint64(0, bits.getBigUint64(0) + 1n);
  return bits.getFloat64(0) - value;
}
