/** Finds the step at which a run first violates a check, so that the report can mark it. */
import type { Finding, ViolationMoment } from '../../checkers/check.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { ExperimentPlan, KindName } from '../../experiment/experiment.ts';
import { withoutMessages } from '../../trace/messages.ts';
import { MASTER } from '../../core/ids.ts';

/**
 * The size limit for bisection, where a run's size is its event count plus its node count squared. Bisection is slow
 * because it checks the run about ten times.
 */
const SIZE_MAX = 40_000;

interface FirstViolation {
  /** The first record after which the check fails. */
  readonly step: TraceRecord;
  /** The check's finding at that record. */
  readonly finding: Finding;
  /** True if the check reports the violation at `step`, but needs later records to detect it. */
  readonly needsLaterSteps?: boolean;
}

/**
 * Bisects the trace to find the first record after which the check fails. This only works if later records can't undo a
 * violation (`Check.final`). A custom protocol's invariants say when they failed, and its checks need a whole run.
 * @param records The whole trace, in time order.
 * @param finding The finding for the whole run, which may already say when the violation happened.
 * @returns undefined if the check passes, if it only applies to a complete run, or if the run is too large.
 */
export function violationIn<K extends KindName>(
  plan: ExperimentPlan<K>,
  records: readonly TraceRecord[],
  check: string,
  finding?: Finding,
): FirstViolation | undefined {
  const { checks, report } = kindOf<K>(plan);
  const known = checks.find(({ name }) => name === check);
  const facts = withoutMessages(records);
  const setup = { plan: { ...plan, isExplaining: true } };
  const failureIn = (some: readonly TraceRecord[]): Finding | undefined =>
    report(setup, some).checks.find(({ name, verdict }) => name === check && verdict === 'fail');
  const atMoment = (failure: Finding, moment: ViolationMoment): FirstViolation | undefined => {
    const found = violationAtMoment(facts, failure, moment);
    if (found === undefined || known !== undefined) return found;
    // Recheck using the nodes' records up to the violation. Keep all the master's records. Without them, the run would
    // look unfinished and its faults still active, so the check wouldn't report a failure.
    const earlier = facts.filter(({ at, node }) => at <= moment.at || node === MASTER);
    return { ...found, needsLaterSteps: failureIn(earlier) === undefined };
  };
  if (finding?.moment !== undefined) return atMoment(finding, finding.moment);
  if (known?.final !== true) return undefined;
  if (facts.length + plan.ids.length ** 2 > SIZE_MAX) return undefined;
  let failure = failureIn(facts);
  if (failure === undefined) return undefined;
  if (failure.moment !== undefined) return atMoment(failure, failure.moment);
  let [passing, failing] = [0, facts.length];
  while (failing - passing > 1) {
    const middle = (passing + failing) >> 1;
    const earlier = failureIn(facts.slice(0, middle));
    if (earlier === undefined) passing = middle;
    else [failing, failure] = [middle, earlier];
  }
  const step = facts[failing - 1];
  if (step === undefined || step.kind === 'end') return undefined;
  return { step, finding: failure };
}

/**
 * Finds the last record at or before the time of the failure. If the check names a node, only that node's records
 * count.
 */
function violationAtMoment(
  facts: readonly TraceRecord[],
  failure: Finding,
  { at, node }: ViolationMoment,
): FirstViolation | undefined {
  const step = facts.findLast(
    (fact) => fact.at <= at && fact.kind !== 'counts' && (node === undefined || fact.node === node),
  );
  if (step !== undefined) return { step, finding: failure };
  // The node has no record before the failure. Use its last record (such as `counts`), backdated to the failure time.
  const last = facts.findLast((fact) => fact.node === node);
  return last && { step: { ...last, at }, finding: failure };
}
