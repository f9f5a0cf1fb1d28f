/**
 * How many rounds theory proves to be enough for an experiment. The rules of the file, the plan and the search all
 * ask here, so they cannot disagree.
 */
import { DelphiGrid } from '../../agreement/engines/delphi-grid.ts';
import {
  provenGraphRate,
  roundsAtRate,
  type GraphRate,
} from '../../agreement/bounds/graph-rate.ts';
import { fraction, max, type Rational } from '../../agreement/rational.ts';
import { targetSpread, roundsToReach } from '../../agreement/bounds/contraction.ts';
import { epsilonOf, spreadOf } from '../../agreement/spread.ts';
import { nodeIds } from '../config/nodes.ts';
import { type AgreementExperiment, inputBounds, settingOf } from './schema.ts';
import { graphFieldsOf } from './graph.ts';

/** The highest `agreement.maxRounds` that the schema accepts. */
const ROUNDS_MAX = 100_000;

/** A generous bound on the spread that liars can feign. With `stop: local`, nodes count rounds for what they receive. */
const FEIGNED_SPREAD = fraction(10n ** 10n);

/** The spread of the inputs, or the largest that they can have if they are drawn. */
export function inputSpread(experiment: AgreementExperiment): Rational {
  return spreadOf(experiment.agreement.arithmetic, inputBounds(experiment));
}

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
  const { agreement } = experiment;
  const setting = settingOf(experiment);
  const goal = targetSpread(agreement.arithmetic, epsilonOf(agreement));
  if (agreement.model === 'sync-graph') {
    const pace = graphRateOf(experiment);
    // Exact powers of a factor near 1 are too long for a search beyond the limit of the run.
    return pace && roundsAtRate(pace, spread, goal, Math.min(limit, agreement.maxRounds));
  }
  if (agreement.delphi !== undefined)
    return new DelphiGrid(agreement.delphi).rounds(setting.n, goal);
  return roundsToReach(setting, spread, goal, limit);
}

/**
 * R for `stop: rounds`. On a graph of which nothing is proven it is `agreement.maxRounds`, as the nodes have to
 * stop some time.
 * @returns undefined if more rounds are needed than allowed.
 */
export function fixedRounds(experiment: AgreementExperiment, spread: Rational): number | undefined {
  const { model, maxRounds } = experiment.agreement;
  if (model === 'sync-graph' && graphRateOf(experiment) === undefined) return maxRounds;
  return provenRounds(experiment, spread, maxRounds);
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
  const rounds = provenRounds(experiment, seen, ROUNDS_MAX);
  // With `stop: local`, the first round only estimates.
  return rounds !== undefined && isLocal ? rounds + 1 : rounds;
}

function graphRateOf(experiment: AgreementExperiment): GraphRate | undefined {
  const { rule, f } = settingOf(experiment);
  return provenGraphRate({ ids: nodeIds(experiment), rule, f, ...graphFieldsOf(experiment) });
}
