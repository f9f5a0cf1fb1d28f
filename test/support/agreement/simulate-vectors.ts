/** Runs vector agreement experiments in the simulator. */
import type { VectorsResult } from '../../../pkg/kinds/vectors/result.ts';
import { simulateResult } from '../experiments/simulate-result.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

export async function simulateVectors(
  config: ExperimentConfig,
  seed: number,
): Promise<VectorsResult> {
  const { result } = await simulateResult(config, seed);
  if (result.experiment !== 'vectors') throw new Error('it is an experiment of vectors');
  return result;
}
