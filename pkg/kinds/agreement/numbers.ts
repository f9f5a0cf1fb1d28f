/** What rules and models ask about the inputs and the epsilon of an experiment. */
import type { ValueJson } from '../../algorithms/agreement/arithmetic.ts';
import { targetSpread } from '../../algorithms/agreement/bounds/contraction.ts';
import { checkResilience } from '../../algorithms/agreement/bounds/resilience.ts';
import type { Rational } from '../../core/rational.ts';
import { epsilonOf, spreadOf } from '../../algorithms/agreement/spread.ts';
import type { Path } from '../../experiment/schema/problem.ts';
import { type AgreementExperiment, inputBounds, inputsOf, settingOf } from './schema.ts';

/** The spread of the inputs, or the largest that they can have if they are drawn. */
export function inputSpread(experiment: AgreementExperiment): Rational {
  return spreadOf(experiment.agreement.arithmetic, inputBounds(experiment));
}

/** The spread for which rounds are counted. */
export function goalSpread({ agreement }: AgreementExperiment): Rational {
  return targetSpread(agreement.arithmetic, epsilonOf(agreement));
}

/** Whether another rule refuses the experiment for a reason that makes counting its rounds pointless. */
export function isRefusedAnyway(experiment: AgreementExperiment): boolean {
  const { stop, outsideModel } = experiment.agreement;
  const setting = settingOf(experiment);
  return (
    setting.f >= setting.n ||
    (outsideModel === 'refuse' && !checkResilience(setting, stop).holds) ||
    misplacedTexts(experiment).length > 0
  );
}

/** The inputs and the epsilon that are texts, although the arithmetic has no fractions. */
export function misplacedTexts(experiment: AgreementExperiment): readonly Path[] {
  const { arithmetic, epsilon } = experiment.agreement;
  if (arithmetic === 'rational') return [];
  return [...listedInputs(experiment), [epsilon, ['agreement', 'epsilon']] as const]
    .filter(([value]) => typeof value === 'string')
    .map(([, path]) => path);
}

/** Each input with its path; none if the inputs are drawn. */
export function listedInputs(
  experiment: AgreementExperiment,
): readonly (readonly [ValueJson, Path])[] {
  const inputs = inputsOf(experiment);
  if ('uniform' in inputs) return [];
  const isCounted = 'count' in experiment.nodes;
  return inputs.map((input, i) => [
    input,
    isCounted ? ['nodes', 'inputs', i] : ['nodes', i, 'input'],
  ]);
}
