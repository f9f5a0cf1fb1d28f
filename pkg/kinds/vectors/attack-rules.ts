/** Validation rules for the attacks in a vector agreement experiment. */
import type { ConfigRule } from '../../experiment/schema/rules/rule.ts';
import { type VectorsExperiment, inputDimension } from './schema.ts';
import { worstCaseRule } from '../../experiment/rounds/attack-settings.ts';
import { DEFAULT_STRATEGY } from '../../faults/adversaries/names.ts';
import { isSynchronous } from '../../algorithms/agreement/protocol.ts';
import { nodeIds, byzantineIds } from '../../experiment/schema/nodes.ts';
import { abbreviateIds } from '../../experiment/schema/rules/nodes.ts';
import { hasKappa } from '../../algorithms/vectors/plan.ts';
import { isVector } from '../../algorithms/vectors/vector.ts';
import { valueAt } from '../../experiment/schema/problem.ts';

export const ATTACK_RULES: readonly ConfigRule<VectorsExperiment>[] = [
  worstCaseRule<VectorsExperiment>('vectors', ({ faults: { liars } }) => ({
    'liars.strategy': liars?.strategy === DEFAULT_STRATEGY ? undefined : liars?.strategy,
    'liars.sends': liars?.sends,
  })),
  {
    reads: ['vectors.model', 'faults.scheduler', 'faults.worstCase'],
    check({ vectors: { model }, faults }, refuse) {
      if (faults.scheduler !== undefined && isSynchronous({ model }))
        refuse.withoutValue(
          'faults.scheduler',
          `${model} delivers every message within its round. Use an asynchronous model.`,
        );
      if (faults.worstCase === 'kappa' && !hasKappa({ model }))
        refuse('faults.worstCase', 'Kappa is only defined in sync-byzantine.');
    },
  },
  {
    reads: ['nodes', 'vectors.inputs', 'vectors.rule', 'faults.liars'],
    check(experiment, refuse) {
      const [ids, liars, d] = [
        nodeIds(experiment),
        byzantineIds(experiment),
        inputDimension(experiment),
      ];
      for (const [i, { from, to, point }] of (experiment.faults.liars?.sends ?? []).entries()) {
        const path = ['faults', 'liars', 'sends', i];
        if (!liars.includes(from))
          refuse([...path, 'from'], "This node isn't in faults.liars.nodes.");
        if (!ids.includes(to)) refuse([...path, 'to'], `The nodes are ${abbreviateIds(ids)}.`);
        if (!isVector(point) && valueAt(experiment.vectors.rule, ['handlesNonFinite']) !== true)
          refuse.withoutValue(
            [...path, 'point'],
            'A lie with NaN or an infinity requires a custom rule with vectors.rule.handlesNonFinite: true.',
          );
        if (point.length !== d)
          refuse.withoutValue(
            [...path, 'point'],
            `This point has ${point.length} coordinates, but the inputs have ${d}.`,
          );
      }
    },
  },
];
