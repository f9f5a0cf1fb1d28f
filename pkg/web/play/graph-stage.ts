/** Extra data for the graph view that isn't in `Stage`: the layout, and the time when each node stopped. */
import type { PlayedRun } from '../../lab/play/play.ts';
import { layoutOf, type Layout } from '../../algorithms/topology/layout.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { planRun } from '../../lab/planner.ts';

export interface GraphStage extends Layout {
  /** For each node, the times at which it stopped: either when it decided or when it stopped spreading each rumor. */
  readonly stopsMs: readonly (readonly number[])[];
  /** The minimum, mean, and maximum of the initial values. Only set for averaging. */
  readonly inputs?: { readonly low: number; readonly mean: number; readonly high: number };
}

/** @returns undefined if the run has no topology or the topology is too large to draw. */
export function graphStageOf(
  config: ExperimentConfig,
  seed: number,
  { timed, stage }: PlayedRun,
): GraphStage | undefined {
  if (config.experiment !== 'gossip') return undefined;
  // Random graphs are generated as part of the plan.
  const { ids, rumors, averaging } = planRun<'gossip'>(config, seed).setup.plan;
  // If a run has both rumors and averaging, the player shows the estimates, so use the averaging topology.
  const topology = (averaging ?? rumors)?.topology;
  if (topology === undefined || ids.length === 0) return undefined;
  const layout = layoutOf(topology, ids.length);
  if (layout === undefined) return undefined;
  const stops = timed.filter(
    ({ kind }) => kind === (averaging === undefined ? 'stopped' : 'decided'),
  );
  const stopsMs = ids.map((id) => stops.filter(({ node }) => node === id).map(({ at }) => at));
  const first = stage.nodes.flatMap(({ holds }) => holds[0]?.value ?? []);
  if (averaging === undefined || first.length === 0) return { ...layout, stopsMs };
  const mean = first.reduce((sum, value) => sum + value, 0) / first.length;
  return {
    ...layout,
    stopsMs,
    inputs: { low: Math.min(...first), mean, high: Math.max(...first) },
  };
}
