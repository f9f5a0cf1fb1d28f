/** Model checks an experiment of any kind. The verdict depends on what the search found and what it left out. */
import { type Verdict, warningsField } from '../../checkers/check.ts';
import { LabError } from '../../core/errors.ts';
import { faultsLeftOut, type GivenBounds } from '../../experiment/coverage.ts';
import type { ExperimentConfig, KindName } from '../../experiment/experiment.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { Exploration } from '../../sim/explore/explorer.ts';
import type { PausingSearch, SearchLimits } from '../../sim/explore/search.ts';
import { planRun } from '../planner.ts';
import { ResourceWatch, STATES, type ExploreLimit, type ResourceLimits } from './limits.ts';
import type { CoveredExploration } from '../../experiment/explore.ts';

export interface ExploreSettings extends GivenBounds, ResourceLimits {
  readonly states?: number | undefined;
  /** The events of a counterexample. Only runs that start with these events are explored. */
  readonly replay?: readonly string[] | undefined;
}

export interface ExploreReport extends Omit<CoveredExploration, 'doubts'> {
  readonly verdict: Verdict;
  /** One sentence for each feature that the experiment uses but the model checker didn't cover. */
  readonly leftOut: readonly string[];
  /** The limit that stopped an incomplete search. */
  readonly stoppedBy?: ExploreLimit;
}

/**
 * Yields every few milliseconds so that the caller can show progress and handle signals.
 * @throws {LabError} `ERR_EXPLORE` if this experiment can't be model checked.
 */
export function* exploreExperiment<K extends KindName>(
  config: ExperimentConfig<K>,
  seed: number,
  settings: ExploreSettings = {},
  grouping?: SearchLimits['grouping'],
): PausingSearch<ExploreReport> {
  const { explore } = kindOf<K>(config);
  if (explore === undefined) {
    const message = `The model checker doesn't support ${config.experiment} experiments. Use the sim command to test random seeds instead.`;
    throw new LabError('ERR_EXPLORE', message);
  }
  assertBacklog(settings.backlog, config.experiment);
  const { states: statesMax = STATES.usual, replay: prefix } = settings;
  const watch = new ResourceWatch(settings);
  const limits = { statesMax, prefix, grouping, shouldStop: () => watch.reached !== undefined };
  const search = explore({
    config,
    setup: planRun<K>(config, seed).setup,
    bounds: settings,
    limits,
  });
  let next = search.next();
  for (; next.done !== true; next = search.next()) if (watch.look()) yield next.value;
  const { doubts, ...found } = {
    ...next.value,
    ...warningsField(config.fromFiles?.warnings, next.value.warnings),
  };
  const leftOut = [
    ...(prefix === undefined || found.violation !== undefined ? [] : [replayText(prefix, found)]),
    ...faultsLeftOut(config, found.covered, settings, kindOf<K>(config).handlers),
    ...doubts,
  ];
  if (found.violation !== undefined) return { verdict: 'fail', ...found, leftOut };
  if (!found.complete)
    return { verdict: 'unknown', ...found, leftOut, stoppedBy: watch.reached ?? 'states' };
  return { verdict: leftOut.length === 0 ? 'pass' : 'unknown', ...found, leftOut };
}

function assertBacklog(backlog: number | undefined, kind: KindName): void {
  if (backlog === undefined) return;
  if (!Number.isInteger(backlog) || backlog < 1)
    throw new LabError(
      'ERR_EXPLORE',
      `backlog must be an integer of at least 1, but got ${backlog}.`,
    );
  if (kind !== 'protocol') {
    const message = `A backlog applies only to custom protocols, not to ${kind} experiments. Remove --backlog.`;
    throw new LabError('ERR_EXPLORE', message);
  }
}

function replayText(prefix: readonly string[], { depth, complete }: Exploration): string {
  const reason =
    depth < prefix.length && complete
      ? `Step ${depth + 1} of the counterexample can no longer happen: ${prefix[depth]}.`
      : 'Only runs that start with the steps of the counterexample were explored.';
  return `${reason} To check every run, remove --replay.`;
}
