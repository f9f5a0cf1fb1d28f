/** Finds the debugger step at which a run fails. */
import type { ExperimentPlan, Result } from '../../experiment/experiment.ts';
import { LIVENESS } from '../../experiment/failed-run.ts';
import { withoutMessages } from '../../trace/messages.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { recordedMs } from '../../trace/recorder.ts';
import { violationIn } from '../report/violation.ts';

export interface ViolationStep {
  readonly check: string;
  /** The step's index in the whole run. */
  readonly index: number;
}

interface TimedRun {
  readonly records: readonly TraceRecord[];
  /** The same records, with the times of their steps. */
  readonly timed: readonly TraceRecord[];
  /** The time of every step. */
  readonly times: readonly number[];
}

/** Returns the earliest violation, preferring safety. A check that needs the whole run fails at the last step. */
export function violationStepOf(
  { checks }: Result,
  plan: ExperimentPlan,
  { records, timed, times }: TimedRun,
): ViolationStep | undefined {
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  const safety = failed.filter(({ name }) => name !== LIVENESS);
  const steps = (safety.length > 0 ? safety : failed).map((finding): ViolationStep => {
    const step = violationIn(plan, records, finding.name, finding)?.step;
    if (step === undefined) return { check: finding.name, index: times.length - 1 };
    const together = withoutMessages(timed).filter(
      ({ node, at }) => node === step.node && recordedMs(at) === step.at,
    );
    const { at } =
      together.filter(({ kind }) => kind === 'state')[finding.moment?.change ?? -1] ??
      together.find(({ seq }) => seq === step.seq) ??
      step;
    return {
      check: finding.name,
      index: Math.max(
        0,
        times.findLastIndex((ms) => ms <= at),
      ),
    };
  });
  return steps.toSorted((a, b) => a.index - b.index)[0];
}
