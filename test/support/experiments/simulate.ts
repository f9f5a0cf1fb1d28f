/** Simulates and checks agreement experiments, for tests and benchmarks. */
import type { AgreementPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import type { Judgement } from '../../../pkg/checkers/check.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import type { RunOutcome } from '../../../pkg/lab/engine.ts';
import type { RunPlan } from '../../../pkg/experiment/plan.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { agreementConfig } from './config.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { judgeAgreement } from '../judge-agreement.ts';

export interface Simulated {
  readonly plan: RunPlan<AgreementPlan>;
  readonly outcome: RunOutcome;
  readonly records: readonly TraceRecord[];
  readonly judgement: Judgement;
}

/** @param fields The experiment as an object. It's serialized as JSON, which is valid YAML. */
export function experimentOf(fields: object): AgreementConfig {
  const text = JSON.stringify({ experiment: 'agreement', engine: 'sim', ...fields });
  return agreementConfig({ file: 'test.yaml', text });
}

export async function simulate(
  config: AgreementConfig,
  seed: number,
  { fast = false } = {},
): Promise<Simulated> {
  const plan = planRun(config, seed);
  const records: TraceRecord[] = [];
  const outcome = await simEngine({ fast })(plan, {
    observe: (event) => {
      if (event.kind === 'record') records.push(event.record);
    },
    signal: new AbortController().signal,
    log: () => {},
  });
  return { plan, outcome, records, judgement: judgeAgreement(plan.setup.plan, records) };
}
