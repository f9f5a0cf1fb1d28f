/** Has a custom protocol record its states even if no invariant reads them, so that a page can chart them. */
import type { RunPlan } from '../../experiment/plan.ts';

/** A node's state usually grows with the cluster, so recording would slow down a larger one. */
const PLOTTED_NODES_MAX = 30;

export function withStates(run: RunPlan): RunPlan {
  const { plan } = run.setup;
  if (!('watched' in plan) || plan.watched) return run;
  return { ...run, setup: { ...run.setup, plan: { ...plan, watched: true } } };
}

/** The report of a simulated approximate consensus plots each node's value. */
export function withPlottedStates(run: RunPlan): RunPlan {
  const [{ engine, trace }, { plan }] = [run.config, run.setup];
  const isConsensus = 'epsilon' in plan && plan.ids.length <= PLOTTED_NODES_MAX;
  return isConsensus && engine === 'sim' && trace.level !== 'off' ? withStates(run) : run;
}
