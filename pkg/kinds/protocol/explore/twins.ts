/**
 * Model checks Byzantine nodes as twins: two honest copies under one ID. A message to the node is queued for both
 * copies. A copy never has to take a step, and its messages never have to arrive, which covers every network split.
 */
import type { NodeId } from '../../../core/ids.ts';
import { ownField, type Json } from '../../../core/json.ts';
import { STORED_EVENTS } from '../../../core/stored-phrases.ts';
import type { ExploreTask } from '../../../experiment/explore.ts';
import { twinName, type Twin } from '../../../faults/twin-splits.ts';
import type { ProtocolPlan } from '../../../user-code/plan.ts';
import { secondInputs } from '../../../user-code/byzantine/twins.ts';
import { twinCandidates } from '../twin-candidates.ts';
import { liarPlacementOf } from '../byzantine-variants.ts';

/** A process in the model: an honest node, or one copy of a Byzantine node. */
export interface Actor {
  readonly id: NodeId;
  /** The name in a counterexample. */
  readonly name: string;
  readonly input: Json;
  readonly twin: Twin | undefined;
}

/** Lists the nodes in order, followed by the second copies. */
export function actorsOf(plan: ProtocolPlan): readonly Actor[] {
  const { ids, liars, inputs } = plan;
  const actor = (id: NodeId, twin: Twin | undefined): Actor => ({
    id,
    name: twin === undefined ? id : twinName(ids, id, twin),
    input: (twin === 1 ? secondInputs(plan, id)[0] : ownField(inputs, id)) ?? null,
    twin,
  });
  return [
    ...ids.map((id) => actor(id, liars.includes(id) ? 0 : undefined)),
    ...liars.map((id) => actor(id, 1)),
  ];
}

/** Yields each set of nodes to check as twins. The set is empty for the strategies that twins can't stand in for. */
export function* twinChoices({
  config,
  setup: { plan },
  limits: { prefix },
}: ExploreTask<'protocol'>): Generator<readonly NodeId[], void> {
  const { liars } = config.faults;
  if (liars === undefined || (plan.liarStrategy !== 'twins' && plan.liarStrategy !== 'equivocate'))
    yield [];
  // The copies always start first. Older counterexamples have no copies, because they treat every node as honest.
  else if (prefix !== undefined) {
    const hasStarted = (id: NodeId): boolean =>
      prefix.some(
        (event) => event.split(';')[0] === STORED_EVENTS.start(twinName(plan.ids, id, 0)),
      );
    yield plan.ids.filter(hasStarted);
  } else if (typeof liars.nodes === 'number' && liarPlacementOf(liars) === 'random')
    yield* subsets(
      plan.ids.filter((id) => twinCandidates(config).includes(id)),
      liars.nodes,
    );
  else yield plan.ids.filter((id) => plan.liars.includes(id));
}

function* subsets<T>(items: readonly T[], size: number): Generator<readonly T[], void> {
  if (size === 0) yield [];
  else
    for (const [i, item] of items.entries())
      for (const rest of subsets(items.slice(i + 1), size - 1)) yield [item, ...rest];
}
