/** Helpers that give validation rules and models access to an experiment's inputs and epsilon. */
import type { ValueJson } from '../../algorithms/agreement/arithmetic.ts';
import { targetSpread } from '../../algorithms/agreement/bounds/contraction.ts';
import { checkResilience } from '../../algorithms/agreement/bounds/resilience.ts';
import type { Rational } from '../../core/rational.ts';
import { epsilonOf, spreadOf } from '../../algorithms/agreement/spread.ts';
import type { Path } from '../../experiment/schema/problem.ts';
import {
  type AgreementExperiment,
  inputBounds,
  inputsOf,
  settingOf,
  stopKindOf,
} from './schema.ts';
import { isGenerated } from '../../experiment/schema/nodes.ts';

/** Returns the spread of the inputs. For random inputs, this is the largest possible spread. */
export function inputSpread(experiment: AgreementExperiment): Rational {
  return spreadOf(experiment.agreement.arithmetic, inputBounds(experiment));
}

/** Returns the spread that the nodes must reach, which is used to compute how many rounds they need. */
export function goalSpread({ agreement }: AgreementExperiment): Rational {
  return targetSpread(agreement.arithmetic, epsilonOf(agreement));
}

/** Whether another validation rule already rejects the experiment, so there's no point in counting its rounds. */
export function isRefusedAnyway(experiment: AgreementExperiment): boolean {
  const { outsideModel } = experiment.agreement;
  const setting = settingOf(experiment);
  return (
    setting.f >= setting.n ||
    (outsideModel === 'refuse' &&
      !checkResilience(setting, stopKindOf(experiment.agreement)).holds) ||
    invalidStringPaths(experiment).length > 0
  );
}

/** Returns the paths of any inputs or epsilon written as strings. Only rational arithmetic allows strings. */
export function invalidStringPaths(experiment: AgreementExperiment): readonly Path[] {
  const { arithmetic, epsilon } = experiment.agreement;
  if (arithmetic === 'rational') return [];
  return [...listedInputs(experiment), [epsilon, ['agreement', 'epsilon']] as const]
    .filter(([value]) => typeof value === 'string')
    .map(([, path]) => path);
}

/** Returns each input with its path, or an empty list if the inputs are random. */
export function listedInputs(
  experiment: AgreementExperiment,
): readonly (readonly [ValueJson, Path])[] {
  const inputs = inputsOf(experiment);
  if (isGenerated(inputs)) return [];
  const isCounted = 'count' in experiment.nodes;
  return inputs.map((input, i) => [
    input,
    isCounted ? ['nodes', 'inputs', i] : ['nodes', i, 'input'],
  ]);
}
