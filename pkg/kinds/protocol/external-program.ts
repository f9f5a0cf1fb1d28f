/** Tells whether an experiment runs an external program. */
import type { ExperimentConfig } from '../../experiment/experiment.ts';

export function externalProgramOf(config: ExperimentConfig): readonly string[] | undefined {
  return config.experiment === 'protocol' ? config.protocol.program : undefined;
}
