/** Runs the checks of agreement on a trace. */
import { judgeHistory } from '../../pkg/kinds/agreement/checks/registry.ts';
import type { AgreementPlan } from '../../pkg/algorithms/agreement/plan.ts';
import type { TraceRecord } from '../../pkg/trace/record.ts';
import type { Judgement } from '../../pkg/checkers/check.ts';
import { AgreementHistory } from '../../pkg/kinds/agreement/checks/history.ts';

/**
 * Judges a run.
 * @param records The whole trace. Those of one node in its order; nodes may interleave in any way.
 */
export function judgeAgreement(plan: AgreementPlan, records: Iterable<TraceRecord>): Judgement {
  return judgeHistory(AgreementHistory.of(plan, records));
}
