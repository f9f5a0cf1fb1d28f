/**
 * The plan of a run: everything that is fixed before it starts, and the draws of inputs and crashes that the kinds
 * share. `planRun` makes a plan from an experiment and a seed.
 */

import type { CrashPoint } from '../core/crash-point.ts';
import type { Random } from '../core/random.ts';
import type { AdversaryPlan } from '../faults/adversaries/plan.ts';
import type { NetworkFaults } from '../faults/link-rules.ts';
import type { ScheduledFault } from '../faults/schedule.ts';
import type { TraceLevel } from '../trace/record.ts';
import type { NodePlace, Inputs } from './schema/nodes.ts';
import type { ExperimentConfig, ExperimentPlan, InputsById } from './experiment.ts';
import type { ValueJson } from '../algorithms/agreement/arithmetic.ts';
import type { NodeId } from '../core/ids.ts';
import { drawCrashPlan } from '../faults/crash-plan.ts';

/** All that a node needs to know about the experiment. The same for every node of a run. */
export interface RunSetup<P extends ExperimentPlan = ExperimentPlan> {
  readonly plan: P;
  readonly network: NetworkFaults;
  /** How liars lie, and whose messages are slow. */
  readonly adversary?: AdversaryPlan;
  readonly seed: number;
  readonly trace: TraceLevel;
  /** How long the nodes have to connect to each other. */
  readonly joinMs: number;
  /** A node exits by itself this long after `joinMs`, whatever happens to the master. */
  readonly runMs: number;
}

/**
 * All that an engine needs to perform a run.
 * @typeParam P The part of the plan that is specific to the kind.
 */
export interface RunPlan<P extends ExperimentPlan = ExperimentPlan> {
  readonly config: ExperimentConfig;
  readonly setup: RunSetup<P>;
  /** Where the nodes listen, in the order of the file; empty for a crowd, as is `schedule`. */
  readonly nodes: readonly NodePlace[];
  /** What happens to which nodes while the run goes on, one per entry of `faults.schedule`. */
  readonly schedule: readonly ScheduledFault[];
}

/** What a kind needs, besides the experiment, to draw its part of the plan. */
export interface PlanContext extends Pick<RunPlan, 'nodes' | 'schedule'> {
  /** The run's root stream. */
  readonly random: Random;
  /** Faults of nodes or links may lose messages, so nodes have to request them again. */
  readonly canLose: boolean;
}

/** The random choices of a plan. Written into the experiment file, they make the run repeatable. */
export interface RunDraws {
  readonly seed: number;
  /** The input of each node, in the order of `nodePlaces`; empty if the experiment has no inputs. */
  readonly inputs: readonly InputsById[string][];
  readonly crashes: readonly CrashPoint[];
  /** One per entry of `faults.schedule`, in its order. */
  readonly schedule: readonly ScheduledFault[];
}

/**
 * The input of each node: as the file lists it, or drawn from the seed. Each node has its own random stream, so adding
 * a node does not change the other inputs.
 */
export function drawInputs(
  inputs: Inputs,
  { nodes, random }: { readonly nodes: readonly NodePlace[]; readonly random: Random },
): Record<string, ValueJson> {
  const value = (id: NodeId, index: number): ValueJson => {
    if (!('uniform' in inputs)) return inputs[index] ?? 0;
    return random.fork(`input:${id}`).uniform(inputs.uniform.min, inputs.uniform.max);
  };
  return Object.fromEntries(nodes.map(({ id }, index) => [id, value(id, index)]));
}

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
