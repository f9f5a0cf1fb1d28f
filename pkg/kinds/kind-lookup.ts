/**
 * Looks up an experiment's kind in the registry. This file loads every kind, so the kinds themselves must not import
 * it. To add a kind, follow the steps in `registry.ts`.
 */
import { type Kind, type RunLengths } from '../experiment/kind.ts';
import type { Metric, Metrics } from '../experiment/search/kind-search.ts';
import type { Experiment, ExperimentConfig, KindName } from '../experiment/experiment.ts';
import * as registry from './registry.ts';
import { valueAt } from '../experiment/schema/problem.ts';

export const KINDS: { readonly [K in KindName]: Kind<K> } = registry;

/** Returns the kind for an experiment, a plan, or a result. */
export function kindOf<K extends KindName>({ experiment }: { readonly experiment: K }): Kind<K> {
  return KINDS[experiment];
}

/** The kinds and their names, in the order that the documentation lists them. */
export const KIND_LIST = Object.entries(KINDS).toSorted(([, a], [, b]) => a.order - b.order);

export const KIND_NAMES: readonly KindName[] = KIND_LIST.map(
  ([, { schema }]) => schema.shape.experiment.value,
);

/** Explains how an experiment exceeds its fault model. Returns undefined if it fits the model or there's no model. */
export function outsideModelOf<K extends KindName>(experiment: Experiment<K>): string | undefined {
  return kindOf<K>(experiment).outsideModel?.(experiment);
}

/** See `UserHandlers.ownsNode`. */
export function handlersOwnNode(of: { readonly experiment: KindName }): boolean {
  return kindOf(of).handlers?.ownsNode === true;
}

/** Whether the experiment has a `faults.worstCase` that only running its handlers can find. A rule's is planned. */
export function takesRunsToAttack(experiment: Experiment): boolean {
  return handlersOwnNode(experiment) && valueAt(experiment, ['faults', 'worstCase']) === true;
}

/** Returns undefined unless the nodes run a user's handlers. */
export function handlerLengthsOf<K extends KindName>(
  experiment: Experiment<K>,
): RunLengths | undefined {
  return kindOf<K>(experiment).handlers?.lengthsOf(experiment);
}

export function externalProgramOf<K extends KindName>(
  config: ExperimentConfig<K>,
): readonly string[] | undefined {
  return kindOf<K>(config).programOf?.(config);
}

/** Lists all the metrics for comparing an experiment's runs. The order matches the output files. */
export function metricsOf<K extends KindName>(experiment: Experiment<K>): readonly Metric[] {
  const own = ownMetricsOf(experiment).map((name): Metric => ({
    name,
    mayLack: true,
    optional: true,
  }));
  return [...kindOf<K>(experiment).search.metrics, ...own, { name: 'runMs' }];
}

/** Lists the names of the metrics that this experiment adds to the built-in metrics for its kind. */
export function ownMetricsOf<K extends KindName>(experiment: Experiment<K>): readonly string[] {
  return kindOf<K>(experiment).search.ownMetrics?.(experiment) ?? [];
}

/** See `KindSearch.isInapplicable`. */
export function isInapplicable(experiment: Experiment, name: string, run: Metrics): boolean {
  return (
    typeof run[name] !== 'number' && kindOf(experiment).search.isInapplicable?.(name, run) === true
  );
}
