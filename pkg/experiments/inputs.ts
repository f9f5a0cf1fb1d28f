/** The values that nodes start with: as the file gives them, or drawn from the seed. */
import type { ValueJson } from '../agreement/arithmetic.ts';
import type { NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { Inputs, NodePlace } from './config/roster.ts';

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
