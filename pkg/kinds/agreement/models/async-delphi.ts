/** In `async-delphi`, each round halves the spread of the checkpoint weights rather than the spread of the values. */
import { pick } from '../../../core/random.ts';
import { rational } from '../../../algorithms/agreement/arithmetic.ts';
import { checkResilience } from '../../../algorithms/agreement/bounds/resilience.ts';
import { DelphiGrid } from '../../../algorithms/agreement/rounds/delphi-grid.ts';
import { settingOfPlan } from '../../../algorithms/agreement/plan.ts';
import { compare } from '../../../core/rational.ts';
import { exactValue, spreadOf } from '../../../algorithms/agreement/spread.ts';
import { nodeCount } from '../../../experiment/schema/nodes.ts';
import type { Reject } from '../../../experiment/schema/rules/rule.ts';
import { auditWeights, weightSpreadViolations } from '../checks/weights.ts';
import { goalSpread, isRefusedAnyway } from '../numbers.ts';
import { inputBounds, type AgreementExperiment } from '../schema.ts';
import { PLAIN, type ModelSupport } from './model.ts';

export const asyncDelphiSupport: ModelSupport = {
  judgeGathered: auditWeights,
  contraction: {
    ...PLAIN.contraction,
    violations: (history) =>
      checkResilience(settingOfPlan(history.plan), 'rounds').holds
        ? weightSpreadViolations(history)
        : [],
    replacesFactor: true,
    proofText: ({ outsideModel }) =>
      outsideModel === undefined
        ? 'Each round is proven to halve the spread of the weights, but not the spread of the values.'
        : undefined,
  },
  provenRounds: roundsOf,
  checkRounds(experiment, refuse) {
    const { maxRounds } = experiment.agreement;
    const rounds = isRefusedAnyway(experiment) ? undefined : roundsOf(experiment);
    if (rounds === undefined || rounds <= maxRounds) return;
    refuse(
      'agreement.stop',
      `This run needs ${rounds} rounds, but agreement.maxRounds is ${maxRounds}. Raise that limit.`,
    );
  },
  field: 'delphi',
  drawField: (_, random) => ({ rho0: pick([0.5, 2], random), delta: 40 }),
  sampleField: () => ({ rho0: 0.01, delta: 1 }),
  rules: [
    {
      doc: '`agreement.delphi` applies only to `async-delphi`, and its `rho0` must not exceed `delta`.',
      reads: ['nodes', 'agreement.delphi'],
      check: checkCheckpoints,
    },
  ],
};

/** Computes the round count from a formula, so the result isn't capped by a round limit as it is in other models. */
function roundsOf(experiment: AgreementExperiment): number | undefined {
  const { delphi } = experiment.agreement;
  return delphi && new DelphiGrid(delphi).rounds(nodeCount(experiment), goalSpread(experiment));
}

function checkCheckpoints(experiment: AgreementExperiment, refuse: Reject): void {
  const { model, delphi } = experiment.agreement;
  if (delphi === undefined) {
    const needed = 'rho0 (the checkpoint spacing) and delta (the maximum input spread)';
    return refuse('agreement.delphi', `${model} requires ${needed}.`);
  }
  // Compare exact decimals even with `arithmetic: float`, so that inputs of 0.1 and 0.4 fit within a delta of 0.3.
  const delta = exactValue('rational', delphi.delta);
  const spread = spreadOf('rational', inputBounds(experiment));
  if (compare(exactValue('rational', delphi.rho0), delta) > 0) {
    refuse('agreement.delphi.rho0', `must be at most delta (${delphi.delta})`);
  } else if (compare(spread, delta) > 0) {
    refuse(
      'agreement.delphi.delta',
      `must be at least the largest possible input spread (${rational.toJson(spread)})`,
    );
  }
}
