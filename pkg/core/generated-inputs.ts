/** The distributions that inputs can be generated from. */
import type { Random } from './random.ts';

export type GeneratedInputs =
  | { readonly uniform: { readonly min: number; readonly max: number } }
  | { readonly normal: { readonly mean: number; readonly deviation: number } }
  | { readonly peak: { readonly value: number; readonly others: number } };

/** Normal inputs are cut off at this many standard deviations, which affects about one in 500 million. */
const DEVIATIONS_MAX = 6;

/** @param index The node's position. */
export function generateInput(inputs: GeneratedInputs, index: number, random: Random): number {
  if ('uniform' in inputs) return random.uniform(inputs.uniform.min, inputs.uniform.max);
  if ('peak' in inputs) return index === 0 ? inputs.peak.value : inputs.peak.others;
  // The Box-Muller transform.
  const score = Math.sqrt(random.exponential(2)) * Math.cos(2 * Math.PI * random.float());
  return (
    inputs.normal.mean +
    inputs.normal.deviation * Math.max(-DEVIATIONS_MAX, Math.min(DEVIATIONS_MAX, score))
  );
}

/** Returns two values that every input lies between. */
export function boundsOfInputs(inputs: GeneratedInputs): readonly [number, number] {
  if ('uniform' in inputs) return [inputs.uniform.min, inputs.uniform.max];
  if ('peak' in inputs) return [inputs.peak.value, inputs.peak.others];
  const { mean, deviation } = inputs.normal;
  return [mean - DEVIATIONS_MAX * deviation, mean + DEVIATIONS_MAX * deviation];
}
