/** Builds the report page (`pkg/report/page.ts`) for any kind of run from its result, plan, and trace. */
import { MASTER, type NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { CheckLine, Figure, MessagesFigure, NodeEvent, Page } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { Timeline } from '../../trace/timeline.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import { summaryOf } from '../result.ts';
import { summarizeFaults } from '../../experiment/view/fault-text.ts';
import { duration } from '../../core/rounding.ts';
import { roundPageMs } from '../../experiment/view/time-axis.ts';
import { simulateAgain } from '../resimulate/again.ts';
import { replayWithDetails } from './annotated-trace.ts';
import {
  LIVENESS,
  nodesNamedIn,
  type AnnotatedTrace,
  type FirstViolation,
} from '../../experiment/failed-run.ts';
import type { RunPlan } from '../../experiment/plan.ts';
import { nodesTable } from './nodes-table.ts';
import { violationIn } from './violation.ts';
import type { ExperimentPlan, Result, ExperimentConfig } from '../../experiment/experiment.ts';
import { exercisedSentence } from '../exercised/text.ts';
import { warningsField, verdictOfCheck } from '../../checkers/check.ts';
import {
  curveFigure,
  customNumbersOf,
  measuresTable,
} from '../../experiment/view/measure-figures.ts';
import { withPeriod } from '../../core/wording.ts';
import type { RunOutcome } from '../engine.ts';
import { isStateTable } from '../../experiment/view/state-table.ts';

/**
 * @param records The trace, in order for each node. Records from different nodes can be interleaved in any way.
 * @param annotatedTrace A more detailed version of the trace, used to explain a failure.
 */
export function pageOf(
  result: Result,
  plan: ExperimentPlan,
  records: readonly TraceRecord[],
  annotatedTrace: AnnotatedTrace = records,
): Page {
  const marks = violationsOf(result, plan, records);
  const violation = firstViolation(result, marks);
  const { figures, failureFigures } = kindOf(plan).view;
  const explained = violation && failureFigures?.(plan, records, { violation, annotatedTrace });
  const nodes = nodesTable(result, plan.ids, records);
  return {
    name: result.name,
    ...(result.engine === 'tcp' && { canVary: true }),
    verdict: result.verdict,
    summary: summaryOf(result),
    ...('why' in result && result.why !== undefined ? { why: result.why } : {}),
    about: aboutOf(result, records),
    checks: checksOf(result),
    ...(nodes && { nodes }),
    figures: [
      ...withViolations(explained ?? figures(plan, records), marks),
      ...Object.entries(result.curves ?? {}).flatMap(([name, curve]) =>
        curve.length === 0 ? [] : curveFigure(name, curve),
      ),
      ...measuresTable(customNumbersOf(result)),
    ],
  };
}

/**
 * Builds the page for a finished run. If the experiment kind can explain a failure, the steps come from the simulator,
 * because a TCP trace has little more than the faults, which would then look like the cause.
 */
export async function explainedPageOf(
  result: Result,
  run: RunPlan,
  records: readonly TraceRecord[],
  findCauses?: RunOutcome['findCauses'],
): Promise<Page> {
  const { plan } = run.setup;
  const about = aboutOf(result, records, run.config);
  if (!canExplain(result)) return { ...pageOf(result, plan, records), about };
  if (result.engine === 'sim') {
    // If a replay could repeat an external program's side effects, the page shows only what the trace recorded.
    const { value: details } = await simulateAgain(run, (safe) => replay(result, safe, records));
    return { ...pageOf(result, plan, records, details), about };
  }
  const page = pageOf(result, plan, records);
  const failed = result.checks.flatMap(({ name, verdict }) => (verdict === 'fail' ? name : []));
  const causes = (await findCauses?.(failed)) ?? [];
  const simulated = causes.map((figure) => ({
    ...figure,
    title: figure.title.replace(/(?= \(|$)/, ' in the simulator'),
  }));
  return { ...page, about, figures: [...simulated, ...page.figures] };
}

/** What a failure's explanation needs from a result. */
type FailedRun = Pick<Result, 'verdict' | 'checks'> & {
  readonly timing: { readonly runMs: number };
};

/** Returns the steps and states that led to a simulated run's failure. */
export async function causesOf(
  result: FailedRun,
  run: RunPlan,
  records: readonly TraceRecord[],
): Promise<readonly Figure[]> {
  const { plan } = run.setup;
  const violation = firstViolation(result, violationsOf(result, plan, records));
  const annotatedTrace = await replay(result, run, records);
  const figures =
    violation &&
    annotatedTrace &&
    kindOf(plan).view.failureFigures?.(plan, records, { violation, annotatedTrace });
  return (figures ?? []).filter((figure) => figure.kind === 'sequence' || isStateTable(figure));
}

function replay(
  result: FailedRun,
  run: RunPlan,
  records: readonly TraceRecord[],
): Promise<AnnotatedTrace | undefined> {
  const violation = firstViolation(result, violationsOf(result, run.setup.plan, records));
  // A liveness violation is dated at its request but only becomes visible later, so replay the run, apart from its overtime.
  const overtimeFromMs = records.findLast(({ kind }) => kind === 'end')?.['overtimeFromMs'];
  const endMs = typeof overtimeFromMs === 'number' ? overtimeFromMs : result.timing.runMs;
  const untilMs = violation?.check === LIVENESS ? endMs + 1 : (violation?.atMs ?? 0);
  return replayWithDetails(run, records, untilMs);
}

/** Whether this run's page starts with the steps that led to a failure. */
export function canExplain(result: Result): boolean {
  return result.verdict === 'fail' && kindOf(result).view.failureFigures !== undefined;
}

/** Whether this run's page may start with the states of nodes that were still waiting. */
export function isStuck(result: Result): boolean {
  const isOpen = verdictOfCheck(result.checks, LIVENESS) === 'unknown';
  return isOpen && kindOf(result).view.failureFigures !== undefined;
}

/** Returns the earliest safety violation, or the liveness violation if there's no safety violation. */
function firstViolation(
  { checks, timing }: FailedRun,
  marks: readonly ViolationMark[],
): FirstViolation | undefined {
  const all = checks
    .filter(({ verdict }) => verdict === 'fail')
    .map(
      ({ name: check, detail, violation: text = detail }): FirstViolation =>
        marks.find(({ violation }) => violation?.check === check)?.violation ?? {
          check,
          text,
          atMs: timing.runMs + 1,
        },
    );
  return all.toSorted((a, b) => livenessLast(a) - livenessLast(b) || a.atMs - b.atMs)[0];
}

interface ViolationMark {
  /**
   * The violation at this step. It's undefined if the check fails only because of later steps, in which case the report
   * shows the whole run.
   */
  readonly violation: FirstViolation | undefined;
  readonly event: NodeEvent;
}

/** The maximum number of violations to mark. Later violations are usually consequences of earlier ones. */
const VIOLATIONS_MAX = 3;

/** Finds the steps that violated a check, so that they can be marked in the space-time diagram. */
function violationsOf(
  { verdict, checks }: FailedRun,
  plan: ExperimentPlan,
  records: readonly TraceRecord[],
): readonly ViolationMark[] {
  if (verdict !== 'fail') return [];
  const failed = checks.filter((check) => check.verdict === 'fail').slice(0, VIOLATIONS_MAX);
  return failed.flatMap((finding): ViolationMark[] => {
    const { name } = finding;
    const violation = violationIn(plan, records, name, finding);
    if (violation === undefined) return [];
    const { step } = violation;
    const { detail } = violation.finding;
    // The master writes crash records, with the crashed node in `id`.
    const id = step.node === MASTER ? step['id'] : step.node;
    const node = blamedNodeIndex(detail, plan.ids, id);
    const text = `The "${name}" check fails here: ${detail}`;
    if (node < 0) return [];
    const atMs = finding.moment?.at ?? step.at;
    return [
      {
        violation:
          violation.needsLaterSteps === true
            ? undefined
            : {
                check: name,
                text: violation.finding.violation ?? detail,
                atMs,
                node: plan.ids.find((other) => other === id),
                change: finding.moment?.change,
              },
        event: { node, atMs: roundPageMs(step.at), label: '!', text, role: 'violation' },
      },
    ];
  });
}

/**
 * Returns the index of the node to blame for a violation. We blame the node that took the step, unless the check's
 * message (`sentence`) names only other nodes. In that case, we blame the first node that the message names.
 */
function blamedNodeIndex(
  sentence: string,
  ids: readonly NodeId[],
  actor: Json | undefined,
): number {
  const named = nodesNamedIn(sentence, ids);
  const accused = named.length === 0 || named.some((id) => id === actor) ? actor : named[0];
  return ids.findIndex((id) => id === accused);
}

/** Marks the violations in figures with a time axis, and centers the space-time diagram on the first violation. */
function withViolations(
  plain: readonly Figure[],
  marks: readonly ViolationMark[],
): readonly Figure[] {
  const violations = marks.map(({ event }) => event);
  const first = Math.min(...violations.map(({ atMs }) => atMs));
  if (violations.length === 0) return plain;
  const safety = marks.filter(({ violation }) => violation?.check !== LIVENESS);
  const violationMs = Math.min(...safety.map(({ event }) => event.atMs));
  const figures = plain.map((figure) =>
    safety.length > 0 &&
    (figure.kind === 'spans' || (figure.kind === 'lines' && figure.x.name === 'time'))
      ? { ...figure, violationMs }
      : figure,
  );
  const diagram = figures.find((figure) => figure.kind === 'messages');
  if (diagram === undefined) return figures;
  const marked = {
    ...diagram,
    events: [...diagram.events, ...violations],
    ...windowAround(diagram, first),
  };
  const isExplained = figures.some(({ kind }) => kind === 'sequence');
  const steps = isExplained ? [] : lastStepsOf(diagram, violations, first);
  return [...steps, ...figures.map((figure) => (figure === diagram ? marked : figure))];
}

/** How many steps to show before a violation. */
const STEPS_SHOWN = 8;

/** Lists the events that user code reported just before a violation, along with the most recent faults. */
function lastStepsOf(
  { events, bands, endMs }: MessagesFigure,
  violations: readonly NodeEvent[],
  atMs: number,
): readonly Figure[] {
  if (!events.some(({ role }) => role === 'other')) return [];
  const before = (ms: number): boolean => ms <= atMs;
  const faults = bands.filter(({ from }) => before(from)).slice(-STEPS_SHOWN / 2);
  const steps = [
    ...faults.map(({ from, until, text }) => ({
      atMs: from,
      text: until < endMs ? `${text}, until ${duration(until)}` : text,
    })),
    // Skip crash events, because they're already listed with the faults.
    ...events.filter((event) => before(event.atMs) && event.role !== 'crash').slice(-STEPS_SHOWN),
    ...violations.filter((event) => before(event.atMs)),
  ].toSorted((a, b) => a.atMs - b.atMs);
  const rows = steps.map((step) => [duration(step.atMs).replace(' ', '\u00A0'), step.text]);
  return [
    {
      kind: 'table',
      title: 'What led to the failure',
      caption: 'The last faults and steps before the failure.',
      isSample: true,
      columns: ['Time', 'Event'],
      rows,
    },
  ];
}

/** How many messages to show initially before and after a violation. */
const MESSAGES_AROUND = [60, 20] as const;

function windowAround(
  { from, endMs, messages: { sentMs } }: MessagesFigure,
  atMs: number,
): Pick<MessagesFigure, 'from'> {
  const [before, after] = MESSAGES_AROUND;
  const isLegible = sentMs.length <= 2 * (before + after) && atMs >= endMs / 2;
  if (from === undefined && isLegible) return {};
  const place = sentMs.findLastIndex((ms) => ms <= atMs);
  const start = Math.min(sentMs[place - before] ?? 0, atMs);
  const end = Math.max(
    Math.min(sentMs[place + after] ?? sentMs.at(-1) ?? endMs, 2 * atMs - start),
    atMs + (atMs - start) / 4 + 1,
  );
  return { from: [start, Math.max(start + 1, Math.min(end, endMs))] };
}

/** @param given The experiment as the user wrote it, if it's known. */
function aboutOf(
  result: Result,
  records: readonly TraceRecord[],
  given?: ExperimentConfig,
): string[] {
  const { config, seed, faults, engine, timing, cause } = result;
  const outside = 'outsideModel' in result ? result.outsideModel : undefined;
  const time = duration(timing.runMs);
  const tested = result.exercised && exercisedSentence(result.exercised, given);
  return [
    kindOf(config).view.lines(config, seed).description,
    ...(config.fromFiles?.notes ?? []),
    ...(warningsField(config.fromFiles?.warnings, result.warnings).warnings ?? []).map(
      (text) => `Warning: ${text}`,
    ),
    ...summarizeFaults(faults, Timeline.of(records)),
    ...(tested === undefined ? [] : [tested]),
    ...(outside === undefined
      ? []
      : [
          `This run is outside the fault model, so the guarantees don't apply. The cause is ${outside}`,
          ...(result.verdict === 'pass' ? ['This run passed, but others may fail'] : []),
        ]),
    engine === 'sim'
      ? `The run covered ${time} of simulated time and ended because ${cause}`
      : `The run took ${time} over TCP and ended because ${cause}`,
  ].map(withPeriod);
}

function checksOf(result: Result): CheckLine[] {
  const { checks } = kindOf(result);
  return result.checks.map(({ name, verdict, detail, more, skipped }) => ({
    name,
    verdict,
    ...(more === undefined ? {} : { more }),
    ...(skipped === undefined ? {} : { skipped }),
    doc: checks.find((check) => check.name === name)?.doc ?? '',
    detail,
  }));
}

function livenessLast({ check }: FirstViolation): number {
  return Number(check === LIVENESS);
}
