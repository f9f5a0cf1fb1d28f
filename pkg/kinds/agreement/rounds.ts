/**
 * How many rounds theory proves to be enough for an experiment. The rules of the file, the plan and the search all
 * ask here, so they cannot disagree.
 */
import { fraction, max, type Rational } from '../../core/rational.ts';
import { ROUNDS_LIMIT, type AgreementExperiment } from './schema.ts';
import { inputSpread } from './numbers.ts';
import { MODEL_SUPPORT } from './models/registry.ts';

/** A generous bound on the spread that liars can feign. With `stop: local`, nodes count rounds for what they receive. */
const FEIGNED_SPREAD = fraction(10n ** 10n);

/**
 * The rounds that bring values with this spread within epsilon.
 * @param limit Bounds the search. Delphi has a formula, whose result may be higher.
 * @returns undefined if no number within the limit is proven to be enough.
 */
export function provenRounds(
  experiment: AgreementExperiment,
  spread: Rational,
  limit: number,
): number | undefined {
  return MODEL_SUPPORT[experiment.agreement.model].provenRounds(experiment, spread, limit);
}

/**
 * R for `stop: rounds`.
 * @returns undefined if more rounds are needed than allowed.
 */
export function fixedRounds(experiment: AgreementExperiment, spread: Rational): number | undefined {
  const { model, maxRounds } = experiment.agreement;
  const own = MODEL_SUPPORT[model].fixedRounds;
  return own === undefined ? provenRounds(experiment, spread, maxRounds) : own(experiment, spread);
}

/**
 * The rounds after which every node has decided, whatever the faults.
 * @returns undefined if nothing is guaranteed: outside the model, or without a proven factor.
 */
export function guaranteedRounds(experiment: AgreementExperiment): number | undefined {
  const isLocal = experiment.agreement.stop === 'local';
  const spread = inputSpread(experiment);
  const seen =
    isLocal && experiment.faults.liars !== undefined ? max(spread, FEIGNED_SPREAD) : spread;
  const rounds = provenRounds(experiment, seen, ROUNDS_LIMIT);
  // With `stop: local`, the first round only estimates.
  return rounds !== undefined && isLocal ? rounds + 1 : rounds;
}
