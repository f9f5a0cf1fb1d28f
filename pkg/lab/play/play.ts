/** Simulates one run for the playground, and collects its result, report, animation, and debugger steps. */
import { canExplain, explainedPageOf } from '../report/page.ts';
import { buildResult } from '../result.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import {
  type Figure,
  type MessagesFigure,
  type Page,
  type LinesFigure,
} from '../../report/page.ts';
import { sortRecords, type TraceRecord, recordFilter } from '../../trace/record.ts';
import { simEngine } from '../sim/simulate.ts';
import { flightsOf, type Flight } from './flights.ts';
import { stageOf, type Stage } from './stage.ts';
import { StepLog, type Steps } from './steps.ts';
import { withStepTimes } from './timed-messages.ts';
import { violationStepOf, type ViolationStep } from './violation-step.ts';
import type { ExperimentConfig, Result } from '../../experiment/experiment.ts';
import { resolvedOf } from '../planner.ts';
import { resolveRun } from '../resolve.ts';
import { MESSAGE_FACTS } from '../../trace/facts.ts';
import { withoutMessages } from '../../trace/messages.ts';
import { withTrace } from '../../experiment/schema/nodes.ts';
import { withStates } from '../report/recorded-states.ts';

export interface PlayOptions {
  readonly seed: number;
  /** The index of the first step to retain. */
  readonly fromStep?: number;
  readonly signal?: AbortSignal;
}

export interface PlayedRun {
  /** The trace, in order. Message records are omitted if there are more than `MESSAGES_MAX`. */
  readonly records: readonly TraceRecord[];
  /** The same records, with the times of the steps that they belong to. */
  readonly timed: readonly TraceRecord[];
  readonly result: Result;
  readonly page: Page;
  readonly stage: Stage;
  /** The run's first chart over time, which a failure's page may leave out. */
  readonly chart: Figure | undefined;
  /** If the nodes' values are points, their paths in the plane. */
  readonly paths: LinesFigure | undefined;
  readonly steps: Steps;
  /** The messages in flight during `steps`. */
  readonly flights: readonly Flight[];
  /** The messages to animate. */
  readonly messages: MessagesFigure | undefined;
  readonly violation: ViolationStep | undefined;
  /** True if there were too many messages to show. */
  readonly crowded: boolean;
}

/** The maximum number of message records. Each one uses about 200 bytes. */
const MESSAGES_MAX = 400_000;

export async function play(
  config: ExperimentConfig,
  { seed, fromStep, signal = new AbortController().signal }: PlayOptions,
): Promise<PlayedRun> {
  const planned = await resolveRun({ ...config, trace: { level: 'full' } }, seed);
  const plan = withStates(planned);
  const steps = new StepLog(fromStep);
  const kept: TraceRecord[] = [];
  const keptTimed: TraceRecord[] = [];
  let messages = 0;
  const filter = recordFilter(({ kind }) => MESSAGE_FACTS.has(kind) && ++messages > MESSAGES_MAX);
  const ending = await simEngine({ fast: false, watch: steps.watch })(plan, {
    observe: (event) => {
      if (event.kind !== 'record') return;
      const { record } = event;
      const at = steps.observe(record);
      for (const one of filter(record)) {
        kept.push(one);
        keptTimed.push(at === one.at ? one : { ...one, at });
      }
    },
    signal,
    log: () => undefined,
  });
  const crowded = messages > MESSAGES_MAX;
  // If over the limit, drop all message records, or some messages would look lost. The checks don't use them.
  const [records = [], timed = []] = [kept, keptTimed].map((all) =>
    sortRecords(crowded ? withoutMessages(all) : all),
  );
  const resolved = withTrace(resolvedOf(plan), config.trace.level === 'full' ? 'full' : 'facts');
  const result = buildResult({ plan, resolved, records, ending });
  const page = await explainedPageOf(result, plan, records);
  const all = canExplain(result)
    ? kindOf(plan.setup.plan).view.figures(plan.setup.plan, records)
    : page.figures;
  const figure = page.figures.find((one) => one.kind === 'messages');
  const faulty = result.faults.filter(({ kind }) => kind === 'liar').map(({ node }) => node);
  const omitters = new Set(
    result.experiment === 'agreement'
      ? result.nodes.flatMap(({ id, omits }) => (omits ? id : []))
      : [],
  );
  const liars = new Set(faulty.filter((id) => !omitters.has(id)));
  const { times, labels } = steps;
  return {
    records,
    timed,
    result,
    page,
    stage: stageOf(
      { ids: plan.setup.plan.ids, liars, omitters },
      [...timed.filter(({ kind }) => plan === planned || kind !== 'state'), ...labels],
      times.at(-1) ?? 0,
    ),
    chart: all.find((one) => one.kind === 'lines' && one.x.unit === 'ms'),
    paths: kindOf(plan.setup.plan).view.paths?.(plan.setup.plan, timed),
    steps: steps.steps,
    flights: flightsOf(timed, steps.steps),
    messages: figure && withStepTimes(figure, timed),
    violation: violationStepOf(result, plan.setup.plan, { records, timed, times }),
    crowded,
  };
}
