/** Validates how many nodes can crash or be Byzantine in a run in rounds, on numbers or on points. */
import { ALGORITHMS } from '../../algorithms/agreement/models/registry.ts';
import { type Graph, inNeighbours } from '../../algorithms/topology/graph.ts';
import { count } from '../../core/wording.ts';
import { byzantineIds, nodeIds } from '../schema/nodes.ts';
import { overBudgetText } from '../schema/rules/faults.ts';
import { abbreviateIds } from '../schema/rules/nodes.ts';
import type { ConfigRule, FieldName } from '../schema/rules/rule.ts';
import { scheduledCrashes } from '../schema/schedule-entry.ts';
import { type RoundsExperiment, type RoundsKind, roundsSectionOf } from './settings.ts';

/** Returns undefined if the graph is invalid. A changing graph gives its union. */
type GraphOf<E> = (experiment: E) => Graph | undefined;

export function budgetRules<E extends RoundsExperiment>(
  kind: RoundsKind,
  graphOf: GraphOf<E>,
): readonly ConfigRule<E>[] {
  return [
    {
      doc: `Crashes aren't allowed with \`${kind}.fPer: neighbourhood\`, which counts only Byzantine nodes.`,
      reads: ['nodes', `${kind}.fPer`, 'faults.plan', 'faults.crash', 'faults.schedule'],
      check(experiment, refuse) {
        const { plan = [], crash } = experiment.faults;
        const hasCrashes = plan.length + crash.probability + scheduledCrashes(experiment) > 0;
        if (!hasCrashes || roundsSectionOf(experiment).fPer !== 'neighbourhood') return;
        refuse(
          `${kind}.fPer`,
          "Crashes aren't allowed with this setting, because it counts only Byzantine nodes. To simulate a crash, use faults.liars with a silent strategy.",
        );
      },
    },
    {
      // At most f nodes can be faulty. `faults.allowOverBudget` allows more, but the run has no guarantees.
      reads: [
        'nodes',
        `${kind}.f`,
        `${kind}.fPer`,
        `${kind}.topology`,
        'faults.plan',
        'faults.crash',
        'faults.liars',
        'faults.schedule',
        'faults.allowOverBudget',
      ],
      check(experiment, refuse) {
        const excess = overBudget(experiment, graphOf);
        if (excess === undefined || experiment.faults.allowOverBudget) return;
        const { model, fPer } = roundsSectionOf(experiment);
        const isLocalPossible =
          ALGORITHMS[model].onGraph === true &&
          fPer !== 'neighbourhood' &&
          fieldToBlame(experiment) === 'faults.liars' &&
          localBudgetExcess(experiment, graphOf) === undefined;
        const local = isLocalPossible ? `, set ${kind}.fPer: neighbourhood,` : '';
        refuse.withoutValue(
          fieldToBlame(experiment),
          `${excess}. Use fewer faulty nodes${local} or set faults.allowOverBudget: true.`,
        );
      },
    },
  ];
}

/** Describes how the crashed and Byzantine nodes exceed f. Returns undefined if they don't. */
export function overBudget<E extends RoundsExperiment>(
  experiment: E,
  graphOf: GraphOf<E>,
): string | undefined {
  const { f, fPer } = roundsSectionOf(experiment);
  if (fPer === 'neighbourhood') return localBudgetExcess(experiment, graphOf);
  const planned =
    experiment.faults.plan?.length ?? ladderOf(experiment)?.reduce((a, b) => a + b) ?? 0;
  const crashes = planned + scheduledCrashes(experiment);
  const liars = byzantineIds(experiment).length;
  if (crashes + liars <= f) return undefined;
  return overBudgetText(crashes, liars, `${experiment.experiment}.f = ${f}`);
}

/** Describes an honest node that has more than f Byzantine neighbors, if there is one. */
export function localBudgetExcess<E extends RoundsExperiment>(
  experiment: E,
  graphOf: GraphOf<E>,
): string | undefined {
  const { f } = roundsSectionOf(experiment);
  const [ids, liars] = [nodeIds(experiment), byzantineIds(experiment)];
  const limit = `${experiment.experiment}.f = ${f}`;
  if (f === 0 && liars.length > 0) return `${limit} doesn't allow Byzantine nodes`;
  for (const [node, senders] of inNeighbours(graphOf(experiment) ?? []).entries()) {
    const id = ids[node];
    const lying = senders.flatMap((sender) => liars.filter((liar) => liar === ids[sender]));
    if (id !== undefined && !liars.includes(id) && lying.length > f)
      return `${id} has ${count(lying.length, 'Byzantine neighbor')} (${abbreviateIds(lying)}), which exceeds ${limit}`;
  }
  return undefined;
}

function ladderOf(experiment: RoundsExperiment): readonly number[] | undefined {
  return experiment.experiment === 'agreement' ? experiment.faults.crash.ladder : undefined;
}

/** Returns the `faults` setting that the user most likely needs to change. */
function fieldToBlame(experiment: RoundsExperiment): FieldName {
  if (scheduledCrashes(experiment) > 0) return 'faults.schedule';
  const { plan } = experiment.faults;
  if ((plan?.length ?? 0) > 0) return 'faults.plan';
  return plan === undefined && ladderOf(experiment) !== undefined ? 'faults.crash' : 'faults.liars';
}
