/** Lets an observer intercept every step that simulated nodes take, without changing their behavior. */
import type { NodeId } from '../../core/ids.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Effect, Event, Process } from '../../core/process.ts';
import type { ExperimentMessage, NodeProgram } from '../../experiment/node-program.ts';

export interface PendingStep {
  readonly node: NodeId;
  /** Virtual time. */
  readonly atMs: number;
  /** The event to handle. The process might modify this object when it takes the step. */
  readonly event: Event<ExperimentMessage>;
  readonly take: () => readonly Effect<ExperimentMessage>[];
  /** Returns the node's state. */
  readonly view: () => JsonObject;
}

/** An interceptor must call `step.take` exactly once and return the resulting effects. */
export type StepInterceptor = (step: PendingStep) => readonly Effect<ExperimentMessage>[];

export function interceptSteps(
  program: NodeProgram,
  watch: StepInterceptor,
  time: () => number,
): NodeProgram {
  return {
    ...program,
    process: (self, context): Process<ExperimentMessage> => {
      const process = program.process(self, context);
      const view = (): JsonObject => process.view();
      return {
        step: (event, now) =>
          watch({ node: self, atMs: time(), event, take: () => process.step(event, now), view }),
        view,
        interrupt: (last) => process.interrupt?.(last),
      };
    },
  };
}
