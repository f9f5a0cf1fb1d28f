/** Plans the adversaries of an agreement run, including the high and low sides that they try to keep apart. */
import type { AgreementPlan } from '../../algorithms/agreement/plan.ts';
import { ZERO, add, compare, type Rational } from '../../core/rational.ts';
import { exactValue } from '../../algorithms/agreement/spread.ts';
import { compareNodeIds, millis, type NodeId } from '../../core/ids.ts';
import type { Sides } from '../../faults/adversaries/adversary.ts';
import type { AdversaryPlan, SchedulerPlan } from '../../faults/adversaries/plan.ts';
import { type AgreementConfig, schedulerConfigOf } from './schema.ts';
import { cutBy, DECIDABLE_NODES_MAX } from '../../algorithms/topology/conditions.ts';
import { nodeIds } from '../../experiment/schema/nodes.ts';
import { agreementGraphOf } from './graph.ts';
import { strategyTraits } from '../../faults/adversaries/registry.ts';

/** Decides which nodes are deceived and how. The plan depends only on the configuration and the inputs. */
export function adversaryPlan(config: AgreementConfig, plan: AgreementPlan): AdversaryPlan {
  const { liars } = config.faults;
  const wanted = schedulerConfigOf(config);
  const scheduler: SchedulerPlan | undefined = wanted && {
    strategy: wanted.strategy,
    holdMs: millis(wanted.holdMs),
    ...(wanted.node === undefined ? {} : { node: wanted.node }),
  };
  const sides = sidesFor(config, plan, scheduler !== undefined);
  return {
    ...(typeof liars?.strategy === 'string' && { strategy: liars.strategy }),
    ...(liars?.lastRound === undefined ? {} : { lastRound: liars.lastRound }),
    ...(liars?.strategy === 'constant' && { value: liars.value ?? 0 }),
    ...(sides === undefined ? {} : { sides }),
    ...(scheduler === undefined ? {} : { scheduler }),
  };
}

/** Returns undefined if none of the run's adversaries needs sides. */
function sidesFor(
  config: AgreementConfig,
  plan: AgreementPlan,
  scheduled: boolean,
): Sides | undefined {
  const { liars, highSide } = config.faults;
  const wanted = liars === undefined ? undefined : strategyTraits(liars.strategy).sides;
  if (wanted === 'everyone') return sidesOf(plan);
  const honest = { ...plan, ids: plan.ids.filter((id) => !plan.liars.includes(id)) };
  if (wanted === 'cut') return cutSides(config, plan) ?? sidesOf(honest);
  return highSide !== undefined || scheduled ? sidesOf(honest, highSide) : undefined;
}

/**
 * Finds two groups that the Byzantine nodes can keep apart on the graph. The low side contains the lowest input.
 * Returns undefined if there are no such groups or the graph is too large to search.
 */
function cutSides(config: AgreementConfig, plan: AgreementPlan): Sides | undefined {
  const ids = nodeIds(config);
  const graph = ids.length > DECIDABLE_NODES_MAX ? undefined : agreementGraphOf(config);
  const faulty = plan.liars.map((id) => ids.indexOf(id));
  const cut = graph === undefined ? undefined : cutBy(faulty, graph, plan.f + 1);
  if (cut === undefined) return undefined;
  const named = (group: readonly number[]): readonly NodeId[] => group.flatMap((i) => ids[i] ?? []);
  const [left, right] = [named(cut.left), named(cut.right)];
  const [lowest] = rankedByInput({ ...plan, ids: [...left, ...right] });
  const leftIsLow = lowest === undefined || left.includes(lowest);
  return leftIsLow ? { low: left, high: right } : { low: right, high: left };
}

type NodeInputs = Pick<AgreementPlan, 'ids' | 'inputs' | 'arithmetic'>;

/** Sorts the nodes by input, lowest first, breaking ties by ID. */
export function rankedByInput(plan: NodeInputs): readonly NodeId[] {
  return sortedInputs(plan).map(({ id }) => id);
}

/**
 * Splits the nodes into a low side and a high side by input.
 * @param highSide The size of the high side. By default, every node at or above the middle of the input range is high.
 */
export function sidesOf(plan: NodeInputs, highSide?: number): Sides {
  const sorted = sortedInputs(plan);
  const twiceMiddle = add(sorted[0]?.input ?? ZERO, sorted.at(-1)?.input ?? ZERO);
  const below = sorted.filter(({ input }) => compare(add(input, input), twiceMiddle) < 0);
  const lows = highSide === undefined ? below.length : sorted.length - highSide;
  const ids = sorted.map(({ id }) => id);
  return { low: ids.slice(0, lows), high: ids.slice(lows) };
}

function sortedInputs({
  ids,
  inputs,
  arithmetic,
}: NodeInputs): readonly { readonly id: NodeId; readonly input: Rational }[] {
  return ids
    .map((id) => ({ id, input: exactValue(arithmetic, inputs[id] ?? 0) }))
    .toSorted((a, b) => compare(a.input, b.input) || compareNodeIds(a.id, b.id));
}
