/** The fault budget of an agreement run. A node that restarts still counts as one of the f faulty nodes. */
import { byzantineNodesOf } from '../../algorithms/agreement/bounds/resilience.ts';
import type { AgreementPlan } from '../../algorithms/agreement/plan.ts';
import { FaultBudget } from '../../checkers/fault-budget.ts';

export function agreementBudget(plan: AgreementPlan): FaultBudget {
  return new FaultBudget({ ...plan, byzantine: byzantineNodesOf(plan), countsRestarts: true });
}
