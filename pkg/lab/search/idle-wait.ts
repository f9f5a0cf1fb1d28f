/** Keeps the long wait after a restart out of a passing run's costs and figures, which it would dominate. */
import type { RunPlan } from '../../experiment/plan.ts';
import { handlerLengthsOf } from '../../kinds/kind-lookup.ts';
import { simulateAgain } from '../resimulate/again.ts';
import { simEngine } from '../sim/simulate.ts';
import { paced, paceOf } from '../sim/waits.ts';
import { NEVER_ABORTED, runTrial, type Trial } from './trial.ts';

/** Whether the run could go on after its work is done. */
function mayWait({ config, schedule }: RunPlan): boolean {
  return (
    config.engine === 'sim' &&
    ['full', 'thorough'].includes(paceOf(config)) &&
    handlerLengthsOf(config) !== undefined &&
    schedule.some(({ action }) => action.kind === 'restart' || action.kind === 'join')
  );
}

/** Repeats a run that passed, but stops soon after its last restart. Returns undefined unless that passes too. */
export async function withoutIdleWait({
  plan,
  judgement,
}: Pick<Trial, 'plan' | 'judgement'>): Promise<Trial | undefined> {
  if (judgement.verdict !== 'pass' || !mayWait(plan)) return undefined;
  const short = await silently({ ...plan, config: paced(plan.config, 'measuring') });
  return short?.judgement.verdict === 'pass' ? short : undefined;
}

/** Returns the plan for the engine that runs a single experiment. It can take two silent runs to find out. */
export async function shownPlanOf(plan: RunPlan, signal: AbortSignal): Promise<RunPlan> {
  const { judgement } = (mayWait(plan) ? await silently(plan, signal) : undefined) ?? {};
  const short = judgement && (await withoutIdleWait({ plan, judgement }));
  return short === undefined ? plan : { ...plan, config: short.plan.config };
}

async function silently(plan: RunPlan, signal = NEVER_ABORTED): Promise<Trial | undefined> {
  const options = { signal, countMessages: true, reportsSends: true };
  const engine = simEngine({ fast: false });
  return (await simulateAgain(plan, (safe) => runTrial(engine, safe, options))).value;
}
