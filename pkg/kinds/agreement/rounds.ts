/** Computes proven round counts. Validation, planning, and simulation testing share this code, so they always agree. */
import { fraction, max, type Rational } from '../../core/rational.ts';
import { ROUNDS_LIMIT, type AgreementExperiment } from './schema.ts';
import { inputSpread } from './numbers.ts';
import { MODEL_SUPPORT } from './models/registry.ts';

/** A generous bound on the spread of forged values. With `stop: local`, forged values make nodes run more rounds. */
const FORGED_SPREAD_MAX = fraction(10n ** 10n);

/**
 * Returns the number of rounds that's proven to bring `spread` within epsilon.
 * @param limit The highest round count to try. Delphi uses a formula, so its result can exceed the limit.
 * @returns undefined if no round count within the limit is proven to be enough.
 */
export function provenRounds(
  experiment: AgreementExperiment,
  spread: Rational,
  limit: number,
): number | undefined {
  return MODEL_SUPPORT[experiment.agreement.model].provenRounds(experiment, spread, limit);
}

/** Returns the round count R for `stop: rounds`, or undefined if it would exceed `maxRounds`. */
export function fixedRounds(experiment: AgreementExperiment, spread: Rational): number | undefined {
  const { model, maxRounds } = experiment.agreement;
  const own = MODEL_SUPPORT[model].fixedRounds;
  return own === undefined ? provenRounds(experiment, spread, maxRounds) : own(experiment, spread);
}

/**
 * Returns the number of rounds after which every node is guaranteed to have decided, regardless of faults.
 * @returns undefined if the experiment is outside the fault model or has no proven contraction factor.
 */
export function guaranteedRounds(experiment: AgreementExperiment): number | undefined {
  const isLocal = experiment.agreement.stop === 'local';
  const spread = inputSpread(experiment);
  const seen =
    isLocal && experiment.faults.liars !== undefined ? max(spread, FORGED_SPREAD_MAX) : spread;
  const rounds = provenRounds(experiment, seen, ROUNDS_LIMIT);
  // With `stop: local`, the first round is used only to estimate the round count.
  return rounds !== undefined && isLocal ? rounds + 1 : rounds;
}
