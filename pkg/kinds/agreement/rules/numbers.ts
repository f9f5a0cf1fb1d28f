/** Validation rules for the inputs, epsilon, and the number of rounds. */
import { count } from '../../../core/wording.ts';
import { provenFactor } from '../../../algorithms/agreement/bounds/contraction.ts';
import { checkResilience } from '../../../algorithms/agreement/bounds/resilience.ts';
import { nodeCount } from '../../../experiment/schema/nodes.ts';
import type { ConfigRule, Reject } from '../../../experiment/schema/rules/rule.ts';
import { ALGORITHMS } from '../../../algorithms/agreement/models/registry.ts';
import { MODEL_SUPPORT } from '../models/registry.ts';
import { inputSpread, isRefusedAnyway, invalidStringPaths } from '../numbers.ts';
import { provenRounds } from '../rounds.ts';
import { type AgreementExperiment, inputBounds, settingOf } from '../schema.ts';

export const numberRules: readonly ConfigRule<AgreementExperiment>[] = [
  {
    doc:
      'Inputs and epsilon can be strings such as `"1/3"` only with `agreement.arithmetic: rational`. In that mode, ' +
      'numbers are read as exact decimals, so 0.1 is 1/10.',
    reads: ['nodes', 'agreement.arithmetic', 'agreement.epsilon'],
    check(experiment, refuse) {
      for (const path of invalidStringPaths(experiment)) {
        refuse(path, 'must be a number. To use a string, set agreement.arithmetic=rational.');
      }
    },
  },
  {
    doc:
      'With `float`, epsilon must be at least n times the spacing between adjacent doubles near the largest input. ' +
      'Otherwise, the nodes might never converge.',
    reads: ['nodes', 'agreement.arithmetic', 'agreement.epsilon'],
    // Require epsilon >= n * gap, because rounding a mean can add an error of one gap between doubles at each node.
    check(experiment, refuse) {
      const { arithmetic, epsilon } = experiment.agreement;
      if (arithmetic === 'rational' || typeof epsilon !== 'number') return;
      const n = nodeCount(experiment);
      const largest = Math.max(...inputBounds(experiment).map((value) => Math.abs(Number(value))));
      const gap = gapAbove(largest);
      if (!(epsilon < n * gap)) return;
      refuse(
        'agreement.epsilon',
        `Near the largest input (${largest}), adjacent doubles are ${gap} apart, so rounding errors may ` +
          `keep the ${n} nodes' values up to ${n * gap} apart. Use a larger epsilon or set agreement.arithmetic=rational.`,
      );
    },
  },
  {
    doc:
      'If `agreement.stop` is `rounds` or `local`, the rule must have a proven contraction factor. (`rounds` also works without one if the inputs ' +
      'are already within epsilon.) The round count must not exceed `agreement.maxRounds`. With `local`, that count includes one extra round, in which nodes estimate how many rounds they need.',
    reads: ['nodes', 'agreement'],
    check: checkRounds,
  },
];

/** Checks that nodes that stop on their own have enough rounds to be guaranteed to converge. */
function checkRounds(experiment: AgreementExperiment, refuse: Reject): void {
  const { stop, maxRounds, model, delphi } = experiment.agreement;
  if (typeof stop === 'object' && stop.after > maxRounds)
    refuse(
      'agreement.maxRounds',
      `must be at least agreement.stop.after (${stop.after}). Raise it or remove it.`,
    );
  if (typeof stop === 'object' && delphi !== undefined)
    refuse(
      'agreement.stop',
      `${model} has no value until it has finished all of its rounds. Use stop: rounds.`,
    );
  if (stop === 'master' || typeof stop === 'object') return;
  const own = MODEL_SUPPORT[model].checkRounds;
  if (own !== undefined) return own(experiment, refuse);
  if (delphi !== undefined || isRefusedAnyway(experiment)) return;
  const setting = settingOf(experiment);
  const tolerated = checkResilience(setting, stop).holds;
  const limit = stop === 'local' ? maxRounds - 1 : maxRounds;
  const rounds = provenRounds(experiment, inputSpread(experiment), limit);
  const fail = (message: string): void => refuse('agreement.stop', message);
  // Accept the experiment, because no round count is proven outside the fault model. Nodes just run until `maxRounds`.
  if (stop === 'local' && !tolerated) return;
  const isOwn = setting.rule === 'own';
  const unproven =
    (ALGORITHMS[model].factorByCrashes !== true || isOwn) && provenFactor(setting) === undefined;
  // With `stop: local`, nodes estimate their round counts from the contraction factor, so it must be proven even if the
  // inputs are already close.
  if (rounds !== undefined && !(stop === 'local' && unproven)) return;
  if (isOwn && setting.claimed === undefined) {
    fail(
      "The round count can't be computed because agreement.rule doesn't claim a contraction factor. Use stop: master, " +
        'or add a factor, as in rule: {file: ..., factor: 1/2}.',
    );
  } else if (unproven) {
    fail(
      `There is no proven round count for the ${setting.rule} rule in ${model} with n = ${setting.n} and ` +
        `f = ${setting.f}. Use stop: master.`,
    );
  } else
    fail(
      `This run needs more than ${count(maxRounds, 'round')}. Raise agreement.maxRounds or epsilon.`,
    );
}

/** Returns the distance from a nonnegative double to the next larger one. */
function gapAbove(value: number): number {
  const bits = new DataView(new ArrayBuffer(8));
  bits.setFloat64(0, value);
  bits.setBigUint64(0, bits.getBigUint64(0) + 1n);
  return bits.getFloat64(0) - value;
}
