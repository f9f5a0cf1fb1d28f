/** Which nodes crash in a run, and after how many sends. */
import type { CrashPoint } from '../core/crash-point.ts';
import type { NodeId } from '../core/ids.ts';
import { drawCrashPlan } from '../faults/crash-plan.ts';
import type { PlanContext } from './plan.ts';

/**
 * Which nodes crash, and after how many sends: the crashes that the file lists, or else random ones.
 * @param faults The section `faults` of the file: either exact crashes, or a probability.
 * @param faulty Nodes that fail in other ways, such as liars. They do not crash, but count against f.
 */
export function listedOrDrawnCrashes(
  {
    plan,
    crash,
  }: {
    readonly plan?: readonly CrashPoint[] | undefined;
    readonly crash: { readonly probability: number };
  },
  {
    ids,
    faulty,
    f,
    random,
  }: {
    readonly ids: readonly NodeId[];
    readonly faulty: ReadonlySet<NodeId>;
    readonly f: number;
    readonly random: PlanContext['random'];
  },
): readonly CrashPoint[] {
  if (plan !== undefined) return plan;
  return drawCrashPlan({
    candidates: ids.filter((id) => !faulty.has(id)),
    budget: f - faulty.size,
    probability: crash.probability,
    random,
  });
}
