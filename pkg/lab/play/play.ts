/** Simulates one run for the playground, and collects its result, report, animation, and debugger steps. */
import { explainedPageOf } from '../report/page.ts';
import { buildResult } from '../result.ts';
import type { Page } from '../../report/page.ts';
import { sortRecords, type TraceRecord, recordFilter } from '../../trace/record.ts';
import { simEngine } from '../sim/simulate.ts';
import { flightsOf, type Flight } from './flights.ts';
import { stageOf, type Stage } from './stage.ts';
import { StepLog, type Steps } from './steps.ts';
import type { ExperimentConfig, Result } from '../../experiment/experiment.ts';
import { resolvedOf } from '../planner.ts';
import { resolveRun } from '../resolve.ts';
import { MESSAGE_FACTS } from '../../trace/facts.ts';
import { withoutMessages } from '../../trace/messages.ts';
import { withTrace } from '../../experiment/schema/nodes.ts';

export interface PlayOptions {
  readonly seed: number;
  /** The index of the first step to retain. */
  readonly fromStep?: number;
  /** The IDs and new arrival times of messages to deliver early. */
  readonly hurried?: readonly (readonly [id: number, atMs: number])[];
  readonly signal?: AbortSignal;
}

export interface PlayedRun {
  /** The trace, in order. Message records are omitted if there are more than `MESSAGES_MAX`. */
  readonly records: readonly TraceRecord[];
  readonly result: Result;
  readonly page: Page;
  readonly stage: Stage;
  readonly steps: Steps;
  /** The messages in flight during `steps`. */
  readonly flights: readonly Flight[];
  /** True if there were too many messages to show. */
  readonly crowded: boolean;
}

/** The maximum number of message records. Each one uses about 200 bytes. */
const MESSAGES_MAX = 400_000;

export async function play(
  config: ExperimentConfig,
  { seed, fromStep, hurried = [], signal = new AbortController().signal }: PlayOptions,
): Promise<PlayedRun> {
  const plan = await resolveRun({ ...config, trace: { level: 'full' } }, seed);
  const steps = new StepLog(fromStep);
  const kept: TraceRecord[] = [];
  let messages = 0;
  const filter = recordFilter(({ kind }) => MESSAGE_FACTS.has(kind) && ++messages > MESSAGES_MAX);
  const ending = await simEngine({ fast: false, watch: steps.watch, hurried: new Map(hurried) })(
    plan,
    {
      observe: (event) => {
        if (event.kind !== 'record') return;
        const { record } = event;
        steps.observe(record);
        kept.push(...filter(record));
      },
      signal,
      log: () => undefined,
    },
  );
  const crowded = messages > MESSAGES_MAX;
  // If over the limit, drop all message records, or some messages would look lost. The checks don't use them.
  const records = sortRecords(crowded ? withoutMessages(kept) : kept);
  const resolved = withTrace(resolvedOf(plan), config.trace.level === 'full' ? 'full' : 'facts');
  const result = buildResult({ plan, resolved, records, ending });
  const { ids } = plan.setup.plan;
  const liars = result.faults.filter(({ kind }) => kind === 'liar').map(({ node }) => node);
  return {
    records,
    result,
    page: await explainedPageOf(result, plan, records, new Map(hurried)),
    stage: stageOf(ids, new Set(liars), records),
    steps: steps.steps,
    flights: flightsOf(records, steps.steps),
    crowded,
  };
}
