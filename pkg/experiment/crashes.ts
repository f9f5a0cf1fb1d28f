/**
 * Allocates a custom protocol's budget of f faulty nodes. Byzantine nodes, `faults.plan`, and `faults.schedule` have
 * priority. Any remaining budget goes to `faults.random.crashes` and then to `faults.crash`. Restarts don't count.
 */
import type { CrashPoint } from '../core/crash-point.ts';
import { compareNodeIds, type NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { ScheduledFault } from '../faults/schedule.ts';
import type { Experiment } from './experiment.ts';
import { listedOrDrawnCrashes } from './plan.ts';
import { honestCount, kindSetting, byzantineIds, nodeIds } from './schema/nodes.ts';
import { affectedNodes, killEntries } from './schema/schedule-entry.ts';

/** Returns how many nodes `faults.random` can crash. No node is killed twice, and one honest node must survive. */
export function roomForCrashes(experiment: Experiment): number {
  if (experiment.experiment !== 'protocol') return 0;
  const planned = experiment.faults.plan?.map(({ node }) => node);
  const sizeOf = (entries: ReturnType<typeof killEntries>): number => {
    const { named, drawn } = affectedNodes(experiment, entries, planned);
    return named.size + drawn;
  };
  const kills = killEntries(experiment);
  const dead = sizeOf(kills.filter(({ fault }) => fault === 'crash'));
  const spare = experiment.protocol.f - byzantineIds(experiment).length - dead;
  const honest = honestCount(experiment);
  return Math.max(0, Math.min(spare, honest - dead - 1, honest - sizeOf(kills)));
}

/** Returns the crashes that occur after a set number of sends, either from `faults.plan` or chosen at random. */
export function sendCountCrashes(
  schedule: readonly ScheduledFault[],
  experiment: Experiment,
  random: Random,
): readonly CrashPoint[] {
  if (experiment.experiment !== 'protocol') return experiment.faults.plan ?? [];
  const restarted = killedBy('restart', schedule);
  return listedOrDrawnCrashes(experiment.faults, {
    ids: nodeIds(experiment)
      .filter((id) => !restarted.includes(id))
      .toSorted(compareNodeIds),
    faulty: new Set([...byzantineIds(experiment), ...killedBy('crash', schedule)]),
    f: kindSetting(experiment, 'f') ?? 0,
    random,
  });
}

export function killedBy(
  fault: 'crash' | 'restart',
  schedule: readonly ScheduledFault[],
): readonly NodeId[] {
  return schedule.flatMap(({ action, nodes }) => (action.kind === fault ? nodes : []));
}
