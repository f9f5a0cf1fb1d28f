/** Simulates clock synchronization, either as planned or with a mutated plan. */
import type { ClocksPlan } from '../../../pkg/algorithms/clocks/plan.ts';
import { ClocksHistory } from '../../../pkg/kinds/clocks/history.ts';
import { judgeClocks } from '../../../pkg/kinds/clocks/checks.ts';
import type { Judgement } from '../../../pkg/checkers/check.ts';
import { nodeId } from '../../../pkg/core/ids.ts';
import { loadConfig, type LoadOptions } from '../../../pkg/config/load.ts';
import type { ClocksConfig } from '../../../pkg/kinds/clocks/schema.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

export interface ClockRun {
  readonly plan: ClocksPlan;
  readonly records: readonly TraceRecord[];
  readonly history: ClocksHistory;
  readonly judgement: Judgement;
  /** The checks that did not pass. */
  readonly failed: readonly string[];
}

/** Loads a clock synchronization experiment, and throws if the file describes another kind. */
export function clocksConfig(options: LoadOptions): ClocksConfig {
  const config = loadConfig(options);
  if (config.experiment !== 'clocks') throw new Error(`${options.file} is of another kind`);
  return config;
}

/** @param mutate Changes the plan that the nodes receive. The run is still checked against the original plan. */
export async function runClocks(
  config: ClocksConfig,
  seed: number,
  mutate: (plan: ClocksPlan) => ClocksPlan = (plan) => plan,
): Promise<ClockRun> {
  const run = planRun(config, seed);
  const { plan } = run.setup;
  const records: TraceRecord[] = [];
  await simEngine({ fast: true })(
    { ...run, setup: { ...run.setup, plan: mutate(plan) } },
    {
      observe: (event) => {
        if (event.kind === 'record') records.push(event.record);
      },
      signal: new AbortController().signal,
      log: () => {},
    },
  );
  return { plan, records, ...checkClockTrace(plan, records) };
}

export function checkClockTrace(
  plan: ClocksPlan,
  records: readonly TraceRecord[],
): Pick<ClockRun, 'history' | 'judgement' | 'failed'> {
  const history = ClocksHistory.of(plan, records);
  const judgement = judgeClocks(history);
  const failed = judgement.checks.filter(({ verdict }) => verdict !== 'pass');
  return { history, judgement, failed: failed.map(({ name }) => name) };
}

/** Builds a plan for nodes n1, n2, ... whose clocks are ahead by `offsetsMs`. */
export function clocksPlan(
  offsetsMs: readonly number[],
  fields: Partial<ClocksPlan> = {},
): ClocksPlan {
  const ids = offsetsMs.map((_, i) => nodeId(`n${i + 1}`));
  return {
    experiment: 'clocks',
    ids,
    inputs: Object.fromEntries(ids.map((id, i) => [id, offsetsMs[i] ?? 0])),
    f: 1,
    periodMs: 1000,
    drift: 0,
    delay: { minMs: 2, maxMs: 6 },
    spreadMs: Math.max(...offsetsMs) - Math.min(...offsetsMs),
    rounds: 2,
    firstMs: 1000 + Math.max(...offsetsMs),
    waitMs: 100,
    liars: [],
    crashes: [],
    ...fields,
  };
}
