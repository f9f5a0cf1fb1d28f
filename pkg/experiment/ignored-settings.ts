/** Describes the settings that an experiment accepts but doesn't use, so that we can warn about them. */
import type { Experiment } from './experiment.ts';

/** Settings that have no effect under some condition. They're only reported if they differ from their defaults. */
export interface IgnoredSettings<E = Experiment> {
  readonly paths: readonly string[];
  /** Returns a phrase that completes "has no effect", or false if the experiment does use the settings. */
  readonly when: (experiment: E) => string | false;
}

/** The settings that every kind of experiment can ignore. */
export const COMMON_IGNORED: readonly IgnoredSettings[] = [
  {
    paths: ['network.latencyMs', 'network.clockDrift'],
    when: ({ engine }) => engine === 'tcp' && 'over TCP, because it only applies to the simulator',
  },
];
