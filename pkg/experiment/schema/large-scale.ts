/** Chooses between the ordinary simulator and the large-scale one, which records totals instead of per-node events. */
import type { Experiment } from '../experiment.ts';
import { inputsIfAny, isGenerated, nodeCount, nodeIds } from './nodes.ts';
import type { Path } from './problem.ts';
import type { FieldName } from './rules/rule.ts';
import { NODES_MAX, SPARSE_NODES_MAX } from '../node-limits.ts';

/** The maximum number of rumors in a large-scale simulation, which stores every node's state for each rumor. */
export const LARGE_SCALE_RUMORS_MAX = 100;

/** A setting that a large-scale simulation doesn't support, and how to change it. */
type Obstacle = readonly [field: FieldName | Path, how: string];

/**
 * Whether a run is a large-scale simulation. Between the two node limits, it is if it can be, because that's much
 * faster. This is the only place that makes this decision.
 */
export function isLargeScale(experiment: Experiment): boolean {
  if (experiment.experiment !== 'gossip') return false;
  const n = nodeCount(experiment);
  if (experiment.trace.level === 'sums' || n > SPARSE_NODES_MAX) return true;
  return n > NODES_MAX && obstaclesToLargeScale(experiment).length === 0;
}

/**
 * Keeps a variant of an experiment in the ordinary simulator, even if it lacks the faults that put the original there.
 * Listing the IDs does that without changing the run.
 */
export function inSimulatorOf<E extends Experiment>(original: Experiment, variant: E): E {
  const { nodes }: Experiment = variant;
  if (!('count' in nodes) || !isLargeScale(variant) || isLargeScale(original)) return variant;
  return { ...variant, nodes: { ...nodes, ids: nodeIds(variant) } };
}

/** Lists the settings that need the ordinary simulator, because it tracks individual nodes. */
export function obstaclesToLargeScale(experiment: Experiment<'gossip'>): readonly Obstacle[] {
  const { nodes, gossip, averaging, network, faults } = experiment;
  const inputs = inputsIfAny(experiment);
  const obstacles: Obstacle[] = [];
  const fix = (...obstacle: Obstacle): void => void obstacles.push(obstacle);
  if (gossip !== undefined && averaging !== undefined) {
    fix('averaging', 'use either gossip or averaging, but not both');
  }
  if (gossip?.mode === 'reliable') {
    fix('gossip.mode', 'use spec, push, pull, push-pull, or a custom mode');
  }
  if (averaging?.topology !== undefined && averaging.protocol === 'pairwise') {
    fix(
      'averaging.protocol',
      "use push-sum or push-pull on a graph. Pairwise exchanges happen at random times, and these runs don't simulate the order of exchanges",
    );
  }
  if ((gossip?.messages.count ?? 0) > LARGE_SCALE_RUMORS_MAX) {
    fix('gossip.messages.count', `use at most ${LARGE_SCALE_RUMORS_MAX} rumors`);
  }
  if (averaging !== undefined && inputs !== undefined && !isGenerated(inputs)) {
    fix('nodes.inputs', 'use generated inputs, such as {uniform: {min: 0, max: 1}}');
  }
  if (!('count' in nodes) || nodes.ids !== undefined)
    fix('nodes', "nodes can't have custom IDs. Use a count, such as {count: 100}");
  if (network.delayMs !== 0 && averaging !== undefined)
    fix('network.delayMs', 'the delay must be 0, because averaging measures time in cycles');
  if (network.ordered && typeof network.delayMs !== 'number')
    fix(
      'network.ordered',
      "links can't keep messages in order when delays vary. Set network.ordered to false, or use a constant delay",
    );
  for (const field of ['duplicate', 'reorder', 'clockDrift'] as const) {
    if (network[field] !== 0) fix(['network', field], 'this setting must be 0');
  }
  if (network.deliveries !== undefined) fix('network.deliveries', 'remove this setting');
  if (faults.random !== undefined)
    fix('faults.random', 'use faults.schedule instead, with the number of nodes to crash');
  if ((faults.plan ?? []).length > 0) {
    fix('faults.plan', 'use faults.schedule instead, with the number of nodes to crash');
  }
  const { topology = 'complete' } = gossip ?? averaging ?? {};
  for (const [i, entry] of faults.schedule.entries()) {
    const path = ['faults', 'schedule', i];
    if (entry.fault === 'cut') {
      if (topology !== 'complete' && entry.nodes === 'all') continue;
      fix(path, "a cut requires a topology other than complete and can't have a nodes field");
    } else if (entry.fault !== 'crash' || typeof entry.nodes === 'object') {
      fix(path, 'use entries such as {fault: crash, nodes: 100, atMs: 0}');
    }
  }
  return obstacles;
}
