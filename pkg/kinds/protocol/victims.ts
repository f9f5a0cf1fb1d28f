/** Chooses the nodes that Byzantine nodes deceive. They all deceive the same nodes, as colluding attackers would. */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import type { ProtocolPlan } from '../../user-code/plan.ts';

/** Whether a strategy treats some peers differently from the others throughout a run. */
export function hasVictims(strategy: unknown = 'equivocate'): boolean {
  return strategy === 'equivocate' || strategy === 'forge' || strategy === 'alter';
}

export function victimsOf({ ids, victims }: ProtocolPlan): ReadonlySet<NodeId> {
  return new Set(victims ?? ids.filter((_, index) => index % 2 === 1));
}

/** Picks each node with probability 1/2. Each has its own random stream, so shrinking the cluster changes little. */
export function drawVictims(
  { ids, liars, liarStrategy }: Pick<ProtocolPlan, 'ids' | 'liars' | 'liarStrategy'>,
  random: Random,
): readonly NodeId[] {
  const lot = (id: NodeId): number => random.fork(id).float();
  const honest = ids.filter((id) => !liars.includes(id)).toSorted((a, b) => lot(a) - lot(b));
  // A lie needs an honest victim, and equivocation also needs an honest node on the other side.
  const spared = liarStrategy === 'equivocate' ? honest.at(-1) : undefined;
  return ids.filter((id) => id === honest[0] || (id !== spared && lot(id) < 1 / 2));
}
