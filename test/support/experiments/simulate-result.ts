/** Simulates an experiment of any kind, and returns the result that a user would get. */
import { buildResult } from '../../../pkg/lab/result.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import type { ExperimentConfig, Result } from '../../../pkg/experiment/experiment.ts';
import { resolvedOf } from '../../../pkg/lab/planner.ts';
import { resolveRun } from '../../../pkg/lab/resolve.ts';

export async function simulateResult(
  config: ExperimentConfig,
  seed: number,
): Promise<{ readonly result: Result; readonly records: readonly TraceRecord[] }> {
  const plan = await resolveRun(config, seed);
  const records: TraceRecord[] = [];
  const ending = await simEngine({ fast: false })(plan, {
    observe: (event) => {
      if (event.kind === 'record') records.push(event.record);
    },
    signal: new AbortController().signal,
    log: () => {},
  });
  return { result: buildResult({ plan, resolved: resolvedOf(plan), records, ending }), records };
}
