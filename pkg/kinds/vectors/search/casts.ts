/** Lists the choices of Byzantine nodes and receivers that the search for a worst round tries. */
import { Random } from '../../../core/random.ts';
import { sendersOf } from '../../../algorithms/agreement/plan.ts';
import { type VectorsPlan, isOnGraph } from '../../../algorithms/vectors/plan.ts';
import type { Cast } from './starting-cases.ts';
import type { NodeId } from '../../../core/ids.ts';
import { itemAt } from '../../../core/item-at.ts';
import { drawNodes } from '../../../experiment/single-faults.ts';
import { halvesOf } from '../plan.ts';
import { isSynchronous } from '../../../algorithms/agreement/protocol.ts';
import { SCHEDULERS } from '../../../faults/adversaries/registry.ts';

const [BLOCKS_MAX, RANDOM_PLACEMENTS, PAIRS_MAX] = [16, 4, 64];

/** @param isFixed Whether only `plan.liars` can be Byzantine, instead of any nodes of that number. */
export function castsOf(plan: VectorsPlan, isFixed: boolean): readonly Cast[] {
  const placements = isFixed || plan.liars.length === 0 ? [plan.liars] : placementsOf(plan);
  // Take the best pair of every placement first.
  return placements
    .flatMap((liars) => castsWith(plan, liars).map((cast, rank) => ({ cast, rank })))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ cast }) => cast);
}

/** Blocks of neighboring IDs, evenly spaced IDs, and a few random ones. */
function placementsOf({ ids, liars: given }: VectorsPlan): readonly (readonly NodeId[])[] {
  const [n, f, random] = [ids.length, given.length, Random.fromSeed(0)];
  const spaced = (first: number, stride: number): NodeId[] =>
    given.map((_, i) => itemAt(ids, (first + i * stride) % n));
  const all = [
    given,
    ...Array.from({ length: Math.min(BLOCKS_MAX, Math.ceil(n / f)) }, (_, block) =>
      spaced(block * f, 1),
    ),
    ...[2, 3, Math.floor(n / f)].flatMap((stride) => [
      spaced(0, stride),
      spaced(stride - 1, stride),
    ]),
    ...Array.from({ length: RANDOM_PLACEMENTS }, () => drawNodes(ids, f, random)),
  ].map((chosen) => ids.filter((id) => chosen.includes(id)));
  return [...new Map(all.map((liars) => [liars.join(), liars])).values()].filter(
    ({ length }) => length === f,
  );
}

function castsWith(plan: VectorsPlan, liars: readonly NodeId[]): readonly Cast[] {
  const honest = plan.ids.filter((id) => !liars.includes(id));
  const context = { sides: halvesOf(honest), f: plan.f, node: undefined };
  const receiver = (id: NodeId): Cast['receivers'][number] => ({
    id,
    senders: sendersOf(id, plan).filter(
      (from) => isSynchronous(plan) || !SCHEDULERS.withhold.isSlow(context, from, id),
    ),
  });
  // Without a graph, the first and the last node hear the most different points.
  if (!isOnGraph(plan))
    return [{ honest, liars, receivers: honest.toSpliced(1, honest.length - 2).map(receiver) }];
  const exposure = ({ senders }: Cast['receivers'][number]): number =>
    senders.filter((id) => liars.includes(id)).length;
  const nodes = honest.map(receiver);
  return nodes
    .flatMap((a, i) =>
      nodes.slice(i + 1).map((b) => ({ receivers: [a, b], exposed: exposure(a) + exposure(b) })),
    )
    .toSorted((a, b) => b.exposed - a.exposed)
    .slice(0, PAIRS_MAX)
    .map(({ receivers }) => ({ honest, liars, receivers }));
}
