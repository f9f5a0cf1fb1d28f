/** Describes the settings that an experiment accepts but doesn't use, so that we can warn about them. */
import type { Experiment } from './experiment.ts';
import { byzantineIds, kindSetting } from './schema/nodes.ts';
import { valueAt } from './schema/problem.ts';

/** Settings that have no effect under some condition. They're only reported if they differ from their defaults. */
export interface IgnoredSettings<E = Experiment> {
  readonly paths: readonly string[];
  /** Returns a phrase that completes "has no effect", or false if the experiment does use the settings. */
  readonly when: (experiment: E) => string | false;
}

/** The settings that every kind of experiment can ignore. */
export const COMMON_IGNORED: readonly IgnoredSettings[] = [
  {
    paths: ['network.latencyMs'],
    when: ({ engine }) => engine === 'tcp' && 'over TCP, because it only applies to the simulator',
  },
  {
    paths: ['faults.crash.probability', 'faults.crash.ladder'],
    when: ({ faults }) => faults.plan !== undefined && 'if faults.plan is set',
  },
  {
    paths: ['faults.crash.probability'],
    when: (experiment) => {
      const f = kindSetting(experiment, 'f');
      if (f === undefined || byzantineIds(experiment).length < f) return false;
      const limit = `${experiment.experiment}.f`;
      return f === 0 ? `if ${limit} is 0` : `if Byzantine nodes use up all of ${limit}`;
    },
  },
];

/** Whether the inputs are generated from the seed. A list of inputs is never ignored, because it can set the node count. */
export function hasRandomInputs(experiment: Experiment): boolean {
  return valueAt(experiment, ['nodes', 'inputs', 'uniform']) !== undefined;
}
