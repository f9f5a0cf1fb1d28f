/** Simulates an experiment, and returns a result with the type of its kind. */
import { run } from '../../../pkg/lab/index.ts';
import type { KindName, Result } from '../../../pkg/experiment/experiment.ts';

export async function simulated<K extends KindName>(
  experiment: K,
  fields: object,
  seed = 2,
): Promise<Result<K>> {
  const fresh = JSON.parse(JSON.stringify({ experiment, ...fields }));
  return run<K>(fresh, { engine: 'sim', seed });
}
