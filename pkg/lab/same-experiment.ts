/** Decides whether stored runs belong to an experiment, before they are continued or merged. */
import { isDeepStrictEqual } from 'node:util';
import { axesOf } from '../config/combinations.ts';
import { validate } from '../config/validate.ts';
import type { Experiment, ExperimentConfig } from '../experiment/experiment.ts';

/**
 * Whether two experiments are equal, apart from the number of runs of their sweep.
 * @param stored As read from a file. Fields that are newer than the file get their defaults.
 */
export function isSameExperiment(stored: unknown, config: ExperimentConfig): boolean {
  const { experiment } = validate(stored);
  return (
    experiment !== undefined &&
    isDeepStrictEqual(comparableForm(experiment), comparableForm(config))
  );
}

/** The axes are compared as a list, because their order determines the numbers of the combinations. */
function comparableForm(experiment: Experiment): unknown {
  const { sweep: _, ...base } = experiment;
  return JSON.parse(JSON.stringify({ base, axes: axesOf(experiment) }));
}
