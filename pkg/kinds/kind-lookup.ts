/**
 * Looks up the kind of an experiment in the registry. The kinds themselves must not import this file, because it loads
 * all of them. docs/architecture.md lists the steps to add a kind.
 */
import type { Kind } from '../experiment/kind.ts';
import type { Metric } from '../experiment/search/kind-search.ts';
import type { Experiment, KindName } from '../experiment/experiment.ts';
import * as registry from './registry.ts';

export const KINDS: { readonly [K in KindName]: Kind<K> } = registry;

/** The kind of an experiment, of its plan or of its result. */
export function kindOf<K extends KindName>({ experiment }: { readonly experiment: K }): Kind<K> {
  return KINDS[experiment];
}

/** The kinds with their names, in the order of the manual. */
export const KIND_LIST = Object.entries(KINDS).toSorted(([, a], [, b]) => a.order - b.order);

export const KIND_NAMES: readonly KindName[] = KIND_LIST.map(
  ([, { schema }]) => schema.shape.experiment.value,
);

/** Why no guarantee holds for a valid experiment; undefined if one holds, or if the kind guarantees nothing. */
export function outsideModelOf<K extends KindName>(experiment: Experiment<K>): string | undefined {
  return kindOf<K>(experiment).outsideModel?.(experiment);
}

/** All metrics by which the runs of an experiment are compared, in the order of the output files. */
export function metricsOf<K extends KindName>(experiment: Experiment<K>): readonly Metric[] {
  const own = ownMetricsOf(experiment).map((name): Metric => ({ name, mayLack: true }));
  return [...kindOf<K>(experiment).search.metrics, ...own, { name: 'runMs' }];
}

/** The names of the metrics that this experiment adds to those of its kind. */
export function ownMetricsOf<K extends KindName>(experiment: Experiment<K>): readonly string[] {
  return kindOf<K>(experiment).search.ownMetrics?.(experiment) ?? [];
}
