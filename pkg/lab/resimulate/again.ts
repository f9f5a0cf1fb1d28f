/** Runs an extra simulation of a run, unless that could repeat an external program's side effects. */
import type { RunPlan } from '../../experiment/plan.ts';
import { externalProgramOf } from '../../kinds/kind-lookup.ts';
import type { Guarded } from './side-effects.ts';

/** Calls `simulate` with a plan that's safe to run, if there is one. */
export async function simulateAgain<T>(
  run: RunPlan,
  simulate: (safe: RunPlan) => Promise<T>,
): Promise<Guarded<T>> {
  if (externalProgramOf(run.config) === undefined) return { value: await simulate(run) };
  // The guard needs Node.js, and this file also runs in a browser.
  const { withoutSideEffects } = await import('./side-effects.ts');
  return withoutSideEffects(run, simulate);
}
