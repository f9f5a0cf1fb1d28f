/** Measures the exact contraction factor of each round in a run. */
import { provenFactor } from '../../../pkg/algorithms/agreement/bounds/contraction.ts';
import { fcaSpreadBound } from '../../../pkg/algorithms/agreement/fca.ts';
import {
  provenGraphRate,
  type GraphRate,
} from '../../../pkg/algorithms/agreement/bounds/graph-rate.ts';
import { settingOfPlan, type AgreementPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import { ZERO, compare, div, type Rational } from '../../../pkg/core/rational.ts';
import { AgreementHistory } from '../../../pkg/kinds/agreement/checks/history.ts';
import type { Judgement } from '../../../pkg/checkers/check.ts';
import { judgeHistory } from '../../../pkg/kinds/agreement/checks/registry.ts';
import { roundsTable } from '../../../pkg/kinds/agreement/checks/rounds-table.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

export interface Measured extends Judgement {
  /**
   * spread(r + k) / spread(r) among the honest nodes, for each round r that starts with a nonzero spread, where k comes
   * from `paceOf`. For sync-fca, we divide by d_r, the bound on spread(r), because that's what its proof covers.
   */
  readonly factors: readonly Rational[];
}

/** Returns the proven contraction factor and the rounds it covers, or undefined if no factor below 1 is proven. */
export function paceOf(plan: AgreementPlan): GraphRate | undefined {
  if (plan.model === 'sync-graph') return provenGraphRate(plan);
  const factor = provenFactor(settingOfPlan(plan));
  return factor === undefined ? undefined : { rounds: 1, factor };
}

/** Simulates an experiment, checks the results, and measures the contraction factors. */
export async function measure(config: AgreementConfig, seed: number): Promise<Measured> {
  const plan = planRun(config, seed);
  const records: TraceRecord[] = [];
  await simEngine({ fast: true })(plan, {
    observe: (event) => {
      if (event.kind === 'record') records.push(event.record);
    },
    signal: new AbortController().signal,
    log: () => {},
  });
  return measured(plan.setup.plan, records);
}

function measured(plan: AgreementPlan, records: readonly TraceRecord[]): Measured {
  const history = AgreementHistory.of(plan, records);
  const spreads = roundsTable(history).map(({ spread }) => spread);
  const { rounds } = paceOf(plan) ?? { rounds: 1 };
  const factors = spreads.flatMap((apart, round) => {
    const before = plan.model === 'sync-fca' ? fcaSpreadBound(plan, round) : apart;
    const after = spreads[round + rounds];
    return after === undefined || compare(before, ZERO) === 0 ? [] : [div(after, before)];
  });
  return { ...judgeHistory(history), factors };
}
