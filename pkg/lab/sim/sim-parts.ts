/** The parts of a simulation that a test's `during` callback can reach, through `sim-controls.ts`. */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import type { ExperimentMessage, NodeProgram } from '../../experiment/node-program.ts';
import type { RunPlan } from '../../experiment/plan.ts';
import type { Host } from '../../host/host.ts';
import type { EventQueue } from '../../sim/event-queue.ts';
import type { SimNode } from '../../sim/sim-node.ts';
import type { FaultRunner } from '../faults/fault-runner.ts';

export interface SimParts {
  readonly plan: RunPlan;
  readonly program: NodeProgram;
  readonly queue: EventQueue;
  readonly faults: FaultRunner;
  readonly random: Random;
  /** The maximum delay of a command from the master. */
  readonly latencyMs: number;
  /** How fast a node's clock runs. */
  readonly rateOf: (id: NodeId) => number;
  readonly machines: ReadonlyMap<
    NodeId,
    { readonly node: SimNode<ExperimentMessage>; readonly host: Host<ExperimentMessage> }
  >;
}
