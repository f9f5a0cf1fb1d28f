/**
 * Resolves `faults.schedule` before the run. Where an entry gives only a number of nodes, the nodes are drawn from the
 * seed, so that both engines, and a replay, apply the same faults to the same nodes.
 */
import { invariant } from '../core/errors.ts';
import { compareNodeIds, type NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { ScheduledFault } from '../faults/schedule.ts';
import { honestIds } from './schema/nodes.ts';
import {
  actionOf,
  affectedNodes,
  isKilling,
  killEntries,
  cutsOffPermanently,
  durationOf,
  losesMessages,
  type ScheduleEntry,
  selectionSize,
  triggersOf,
} from './schema/schedule-entry.ts';
import { drawFaults, drawNodes, WAIT_MS_MAX } from './random-faults.ts';
import { directedEdges } from './schema/sections/topology.ts';
import type { Experiment } from './experiment.ts';
import { valueAt } from './schema/problem.ts';

/**
 * The schedule of a valid experiment with all nodes named: one fault per entry in the same order, followed by the
 * faults of `faults.random`.
 *
 * For each entry, every node draws a number from its own random stream, and the lowest numbers are chosen. So adding an
 * entry changes no other draw, and an added node can only displace one of the chosen nodes. An entry's stream is named
 * after its kind and its position among the entries of that kind. Only crashes depend on each other: they skip nodes
 * that already fail permanently (liars, `faults.plan`, other crash entries), so that as many nodes crash as the
 * experiment says.
 *
 * @param random The run's root stream.
 * @param lengthMs See `drawFaults`.
 */
export function resolveSchedule(
  experiment: Experiment,
  random: Random,
  lengthMs = Infinity,
): readonly ScheduledFault[] {
  const honest = honestIds(experiment);
  const planned = experiment.faults.plan?.map(({ node }) => node);
  const doomed = new Set(affectedNodes(experiment, killEntries(experiment), planned).named);
  const countByKind = new Map<string, number>();
  const named = experiment.faults.schedule.map((entry) => {
    const position = (countByKind.get(entry.fault) ?? 0) + 1;
    countByKind.set(entry.fault, position);
    const kills = isKilling(entry.fault);
    const candidates = kills ? honest.filter((id) => !doomed.has(id)) : honest;
    const stream = random.fork(`schedule:${entry.fault}#${position}`);
    const nodes = chooseNodes(entry, experiment, candidates, stream);
    if (kills) for (const id of nodes) doomed.add(id);
    return toScheduledFault(entry, nodes, stream.fork('edges').uint32());
  });
  const isSettling = valueAt(experiment, ['protocol', 'settleMs']) !== undefined;
  return [
    ...named.map((fault) => withLatestStart(fault, isSettling)),
    ...drawFaults(experiment, named, random, lengthMs),
  ];
}

/**
 * The nodes that a schedule crashes or restarts, or pauses or cuts off permanently. Like liars they count against f, which leaves
 * fewer crashes to be drawn.
 */
export function faultyNodesOf(schedule: readonly ScheduledFault[]): ReadonlySet<NodeId> {
  return new Set(
    schedule.flatMap(({ action, nodes, forMs }) =>
      isKilling(action.kind) || cutsOffPermanently(action, forMs) ? nodes : [],
    ),
  );
}

/** The entries of `faults.schedule`, each with the ids of the nodes that were chosen for it, and with its latest start. */
export function withChosenNodes<E extends { readonly nodes: unknown }>(
  entries: readonly E[],
  faults: readonly ScheduledFault[],
): readonly E[] {
  return entries.map((entry, i) => {
    const { nodes = entry.nodes, when } = faults[i] ?? {};
    const latestMs = when?.kind === 'time' ? when.latestMs : undefined;
    return { ...entry, nodes, ...(latestMs !== undefined && { latestMs }) };
  });
}

/** Whether a schedule can lose messages, so that nodes have to request them again. */
export function canLoseMessages(schedule: readonly ScheduledFault[]): boolean {
  return schedule.some(({ action }) => losesMessages(action));
}

function chooseNodes(
  entry: ScheduleEntry,
  experiment: Experiment,
  candidates: readonly NodeId[],
  random: Random,
): readonly NodeId[] {
  const { nodes } = entry;
  if (entry.fault === 'cut' && typeof entry.edges !== 'number') {
    return [...new Set(directedEdges(entry.edges).flat())].toSorted(compareNodeIds);
  }
  if (typeof nodes === 'object') return nodes;
  const size = selectionSize(nodes, experiment);
  invariant(size <= candidates.length, 'a valid schedule draws no more nodes than there are');
  return drawNodes(candidates, size, random);
}

function toScheduledFault(
  entry: ScheduleEntry,
  nodes: readonly NodeId[],
  seed: number,
): ScheduledFault {
  const [when] = triggersOf(entry);
  invariant(when !== undefined, 'a valid entry has a trigger');
  const forMs = durationOf(entry);
  return {
    action: actionOf(entry, seed),
    nodes,
    when,
    ...(forMs === undefined ? {} : { forMs }),
    ...(entry.fault === 'split' && { isSplit: true }),
  };
}

/** Limits the wait of a split, and that of any fault if the run is to end a known time after the last. */
function withLatestStart(fault: ScheduledFault, isSettling: boolean): ScheduledFault {
  const { when, isSplit = false, forMs = WAIT_MS_MAX } = fault;
  if (when.kind !== 'time' || when.after === undefined || when.latestMs !== undefined) return fault;
  if (!isSplit && !isSettling) return fault;
  const waitMs = isSplit ? Math.min(forMs, WAIT_MS_MAX) : WAIT_MS_MAX;
  return { ...fault, when: { ...when, latestMs: when.ms + waitMs } };
}
