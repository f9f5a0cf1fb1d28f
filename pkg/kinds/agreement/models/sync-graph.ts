/**
 * In `sync-graph`, a single round doesn't have to shrink the spread, but must never widen it. If the graph tolerates
 * the faults, the spread must also shrink within a fixed number of rounds (see `graph-rate.ts`).
 */
import { pick } from '../../../core/random.ts';
import {
  provenGraphRate,
  ratioAtRate,
  roundsAtRate,
  type GraphRate,
} from '../../../algorithms/agreement/bounds/graph-rate.ts';
import {
  ONE,
  ZERO,
  add,
  compare,
  fraction,
  mul,
  sub,
  type Rational,
} from '../../../core/rational.ts';
import { count, formatExact } from '../../../core/wording.ts';
import { nodeIds } from '../../../experiment/schema/nodes.ts';
import type { Reject } from '../../../experiment/schema/rules/rule.ts';
import type { AgreementHistory } from '../checks/history.ts';
import { roundingOf } from '../checks/rounding.ts';
import type { RoundRow } from '../checks/rounds-table.ts';
import { graphWeakness, hasGraphCondition } from '../graph-tolerance.ts';
import { graphFieldsOf, matrixOf, agreementGraphOf, stagesOf } from '../graph.ts';
import { goalSpread, inputSpread, invalidStringPaths } from '../numbers.ts';
import { settingOf, type AgreementExperiment } from '../schema.ts';
import { PLAIN, type ModelSupport } from './model.ts';
import { settingOfPlan, type AgreementPlan } from '../../../algorithms/agreement/plan.ts';
import { mixingRateText, slowMixing } from '../checks/limit.ts';
import { plannedWeights, weightRules, weightsProblem } from '../mixing-weights.ts';
import { speaksToOf } from '../../../experiment/rounds/graphs.ts';
import { localBudgetExcess } from '../../../experiment/rounds/budget-rules.ts';

export const syncGraphSupport: ModelSupport = {
  ...PLAIN,
  contraction: {
    // On any graph, the built-in rules keep values within the range of the honest values.
    roundFactor: ({ plan }) => (plan.rule === 'own' ? settingOfPlan(plan).claimed : ONE),
    ratio(plan, rounds) {
      if (plan.rule === 'own') return undefined;
      const pace = provenGraphRate(plan);
      return pace === undefined ? ONE : ratioAtRate(pace, rounds);
    },
    violations: (history, rows) => [...slowBlocks(history, rows), ...slowMixing(history, rows)],
    rateText: mixingRateText,
    proofText(plan) {
      if (plan.rule === 'own')
        return "On a graph, Murmuration doesn't search for your rule's worst-case round.";
      const pace = provenGraphRate(plan);
      const narrows =
        pace &&
        `, and to lose at least ${formatExact(sub(ONE, pace.factor))} of its size within ${count(pace.rounds, 'round')}`;
      return `On this graph, the spread is proven never to grow${narrows ?? ''}.`;
    },
  },
  provenRounds,
  fixedRounds,
  checkRounds,
  waivesResilience: hasGraphCondition,
  field: 'topology',
  planFields(experiment) {
    const sequence = stagesOf(experiment)?.map((stage) => ({
      speaksTo: speaksToOf(stage, agreementGraphOf(stage) ?? []),
      ...weightsField(stage),
    }));
    return {
      ...graphFieldsOf(experiment),
      ...(sequence === undefined ? weightsField(experiment) : { sequence }),
    };
  },
  // The chosen graph may not tolerate f Byzantine nodes. Validation then rejects it, and a new experiment is generated.
  drawField: (f, random) => pick(['complete', 'wheel', { kind: 'core', size: 2 * f + 1 }], random),
  sampleField: (n) => ({ kind: 'core', size: Math.min(n, 4) }),
  rules: [
    ...weightRules,
    {
      doc:
        'In `sync-graph`, Murmuration must be able to verify that the graph [tolerates](reference/algorithms.md#incomplete-graphs) ' +
        "`agreement.f` Byzantine nodes. If the graph doesn't tolerate them and you run it anyway with `outsideModel: label`, then `stop: rounds` runs for `agreement.maxRounds` rounds.",
      reads: [
        'nodes',
        'agreement.rule',
        'faults.liars',
        'agreement.topology',
        'agreement.weights',
        'agreement.f',
        'agreement.fPer',
        'agreement.edgeProbability',
        'agreement.outsideModel',
      ],
      ofModel: true,
      check(experiment, refuse) {
        const isRefusedAnyway =
          weightsProblem(experiment) !== undefined ||
          (experiment.agreement.fPer === 'neighbourhood' &&
            localBudgetExcess(experiment, agreementGraphOf) !== undefined);
        const reason = isRefusedAnyway ? undefined : graphWeakness(experiment);
        if (reason === undefined) return;
        if (matrixOf(experiment) === undefined) refuse('agreement.topology', reason);
        else refuse.withoutValue('agreement.weights', reason);
      },
    },
  ],
};

function weightsField(experiment: AgreementExperiment): Pick<AgreementPlan, 'weights'> {
  const weights = plannedWeights(experiment);
  return weights === undefined ? {} : { weights };
}

function provenRounds(
  experiment: AgreementExperiment,
  spread: Rational,
  limit: number,
): number | undefined {
  const pace = graphRateOf(experiment);
  // Stop searching at the run's round limit, because exact powers of a factor near 1 have too many digits.
  const most = Math.min(limit, experiment.agreement.maxRounds);
  return pace && roundsAtRate(pace, spread, goalSpread(experiment), most);
}

/** Falls back to `maxRounds` on a graph with no proven rate, because the nodes still have to stop eventually. */
function fixedRounds(experiment: AgreementExperiment, spread: Rational): number | undefined {
  const { maxRounds } = experiment.agreement;
  return graphRateOf(experiment) === undefined
    ? maxRounds
    : provenRounds(experiment, spread, maxRounds);
}

function checkRounds(experiment: AgreementExperiment, refuse: Reject): void {
  const { stop, maxRounds, outsideModel } = experiment.agreement;
  if (stop !== 'rounds' || invalidStringPaths(experiment).length > 0) return;
  const tolerated = graphWeakness(experiment) === undefined;
  if (!tolerated && outsideModel === 'refuse') return;
  const spread = inputSpread(experiment);
  const rounds = tolerated
    ? provenRounds(experiment, spread, maxRounds)
    : fixedRounds(experiment, spread);
  if (rounds !== undefined) return;
  refuse(
    'agreement.stop',
    graphRateOf(experiment) === undefined
      ? 'No round count is proven to be enough with these settings. Use stop: master.'
      : `${maxRounds} rounds (agreement.maxRounds) aren't proven to be enough. Raise that limit, raise epsilon, ` +
          'or use stop: master, which usually finishes much sooner.',
  );
}

function graphRateOf(experiment: AgreementExperiment): GraphRate | undefined {
  const { rule, f } = settingOf(experiment);
  return provenGraphRate({ ids: nodeIds(experiment), rule, f, ...graphFieldsOf(experiment) });
}

/** Reports sequences of consecutive rounds that shrank the spread more slowly than the proven rate. */
function slowBlocks(history: AgreementHistory, rows: readonly RoundRow[]): string[] {
  const { plan } = history;
  const pace = provenGraphRate(plan);
  if (pace === undefined) return [];
  const { rounds, factor } = pace;
  return rows.flatMap((row, index) => {
    const after = rows[index + rounds];
    if (after === undefined) return [];
    const rounding =
      plan.arithmetic === 'float' ? mul(fraction(BigInt(rounds)), roundingOf(row, history)) : ZERO;
    if (compare(after.spread, add(mul(factor, row.spread), rounding)) <= 0) return [];
    return [
      `From round ${row.round} to ${after.round}, the spread went from ${formatExact(row.spread)} to ` +
        `${formatExact(after.spread)}, but the proven contraction factor for these rounds is ${formatExact(factor)}.`,
    ];
  });
}
