/**
 * The order of the columns that earlier releases wrote to `sweep.csv`, which scripts might read by position. Don't edit
 * these lists. Any other metric that a sweep measures gets its columns after them.
 */
import type { ExperimentConfig, KindName } from '../../experiment/experiment.ts';
import { ownMetricsOf } from '../../kinds/kind-lookup.ts';

/** Stands for the columns from `passShare.low` to `failedChecks`. */
export const OUTCOME = '(outcome)';
/** Stands for the measures that a custom protocol defines. */
const CUSTOM = '(custom)';

/** `name` stands for a metric's statistics, and `name?` for its `missing` and `meanOfCounted` columns. */
const RELEASED: Readonly<Record<KindName, string>> = {
  agreement: `rounds sent runMs rounds? sentToAgreement sentToAgreement? ${OUTCOME} agreedMs agreedMs?`,
  broadcast: `messagesPerOp stableMs lost sent runMs stableMs? ${OUTCOME}`,
  clocks: `skewMs steadyMs sent runMs skewMs? ${OUTCOME}`,
  gossip: `coverage lastDeliveryMs payloadsPerDelivery detectionMs falseRemovals averagingDistance sent runMs
    lastDeliveryMs? payloadsPerDelivery? detectionMs? averagingDistance? rounds rounds?
    cyclesToTolerance cyclesToTolerance? lastDecision lastDecision? undecided undecided?
    decisionError decisionError? truncated truncated? ${OUTCOME} coverage?`,
  protocol: `decidedMs sent ${CUSTOM} runMs decidedMs? ${CUSTOM}? ${OUTCOME}`,
  vectors: `rounds diameter sent runMs rounds? diameter? ${OUTCOME}`,
};

/** Adjacent columns of `sweep.csv`. */
export type ColumnGroup =
  typeof OUTCOME | { readonly metric: string; readonly isAboutMissing: boolean };

export function releasedColumnsOf(config: ExperimentConfig): readonly ColumnGroup[] {
  return RELEASED[config.experiment].split(/\s+/).flatMap((word): readonly ColumnGroup[] => {
    if (word === OUTCOME) return [OUTCOME];
    const name = word.replace('?', '');
    return (name === CUSTOM ? ownMetricsOf(config) : [name]).map((metric) => ({
      metric,
      isAboutMissing: name !== word,
    }));
  });
}
