/** Has a custom protocol record its states even if no invariant reads them, so that a page can chart them. */
import type { RunPlan } from '../../experiment/plan.ts';

/** Recording would slow down a larger cluster, and its lines would blur together. */
const PLOTTED_NODES_MAX = 30;

export function withStates(run: RunPlan, only?: { readonly watch: readonly string[] }): RunPlan {
  const { plan } = run.setup;
  if (!('watched' in plan) || plan.watched) return run;
  return { ...run, setup: { ...run.setup, plan: { ...plan, watched: true, ...only } } };
}

/** The report of a simulated approximate consensus plots each node's value, so it needs only the state's numbers. */
export function withPlottedStates(run: RunPlan): RunPlan {
  const [{ engine, trace }, { plan }] = [run.config, run.setup];
  const isConsensus = 'epsilon' in plan && plan.ids.length <= PLOTTED_NODES_MAX;
  return isConsensus && engine === 'sim' && trace.level !== 'off'
    ? withStates(run, { watch: [] })
    : run;
}
