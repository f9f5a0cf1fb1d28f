/** Replays a simulated run to recover what its trace leaves out: messages, timers, and full states. */
import type { AnnotatedTrace, StepNote } from '../../experiment/failed-run.ts';
import type { RunPlan } from '../../experiment/plan.ts';
import { withoutMessages } from '../../trace/messages.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { recordedMs } from '../../trace/recorder.ts';
import { simEngine } from '../sim/simulate.ts';
import type { StepInterceptor } from '../sim/step-interceptor.ts';
import { shownState } from '../../user-code/states/shown-state.ts';
import { fromStoredState } from '../../user-code/states/recorded-state.ts';

/** Limits on the replay's size and duration, because copying a node's state at each step costs time and memory. */
const ITEMS_MAX = 150_000;
const REPEAT_MS_MAX = 10_000;

/**
 * @param records The original run's records, which the replay must match.
 * @returns undefined if the run is too long or the replay diverges.
 */
export async function replayWithDetails(
  plan: RunPlan,
  records: readonly TraceRecord[],
  untilMs: number,
): Promise<AnnotatedTrace | undefined> {
  const items: AnnotatedTrace[number][] = [];
  const repeated: TraceRecord[] = [];
  const limit = new AbortController();
  const endsAt = performance.now() + REPEAT_MS_MAX;
  const watch: StepInterceptor = ({ node, atMs, event, take, view }) => {
    const effects = take();
    if (atMs > untilMs + 1) return effects;
    if (items.length > ITEMS_MAX || performance.now() > endsAt) limit.abort();
    if (limit.signal.aborted) return effects;
    const timers = effects.flatMap((effect): StepNote['timers'] =>
      'timer' in effect ? [[effect.timer, effect.kind === 'setTimer' ? effect.afterMs : null]] : [],
    );
    const fields = view();
    const state = 'state' in fields ? shownState(fromStoredState(fields)) : undefined;
    items.push({ node, at: recordedMs(atMs), event, timers, state });
    return effects;
  };
  await simEngine({ fast: false, watch, untilMs: untilMs + 1 })(
    { ...plan, setup: { ...plan.setup, trace: 'full' } },
    {
      observe: (event) => {
        if (event.kind !== 'record' || limit.signal.aborted || event.record.at > untilMs + 1)
          return;
        items.push(event.record);
        repeated.push(event.record);
      },
      signal: limit.signal,
      log: () => undefined,
    },
  );
  const outline = (all: readonly TraceRecord[]): string =>
    withoutMessages(all)
      .filter(({ at, kind }) => at < untilMs && kind !== 'counts' && kind !== 'end')
      .map(({ at, node, kind }) => `${at} ${node} ${kind}`)
      .toSorted()
      .join();
  return !limit.signal.aborted && outline(repeated) === outline(records) ? items : undefined;
}
