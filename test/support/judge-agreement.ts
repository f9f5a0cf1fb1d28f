/** Runs the agreement checks on a trace. */
import { judgeHistory } from '../../pkg/kinds/agreement/checks/registry.ts';
import type { AgreementPlan } from '../../pkg/algorithms/agreement/plan.ts';
import type { TraceRecord } from '../../pkg/trace/record.ts';
import type { Judgement } from '../../pkg/checkers/check.ts';
import { AgreementHistory } from '../../pkg/kinds/agreement/checks/history.ts';

/**
 * Checks a run against its plan.
 * @param records The whole trace. Each node's records must be in order, but nodes may be interleaved in any way.
 */
export function judgeAgreement(plan: AgreementPlan, records: Iterable<TraceRecord>): Judgement {
  return judgeHistory(AgreementHistory.of(plan, records));
}
