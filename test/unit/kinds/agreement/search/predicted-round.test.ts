/** The worst-case search ranks attacks by their predicted rounds, so a prediction must match a run of that attack. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ALGORITHMS } from '../../../../../pkg/algorithms/agreement/models/registry.ts';
import type { Model } from '../../../../../pkg/algorithms/agreement/plan.ts';
import { configOf } from '../../../../../pkg/config/load.ts';
import { invariant } from '../../../../../pkg/core/errors.ts';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { Random } from '../../../../../pkg/core/random.ts';
import { drawNodes } from '../../../../../pkg/experiment/single-faults.ts';
import {
  type Attack,
  predictRounds,
  schedulerFor,
} from '../../../../../pkg/kinds/agreement/search/predicted-round.ts';
import { defaultStrategyFor } from '../../../../../pkg/kinds/agreement/usable-adversaries.ts';
import { planRun } from '../../../../../pkg/lab/planner.ts';
import { quickOrLong } from '../../../../support/effort.ts';
import { simulateResult } from '../../../../support/experiments/simulate-result.ts';

const F = 2;

/** The inputs are distinct, so hearing from a different node changes a mean. */
function randomAttack(model: Model, random: Random): Attack {
  const { tolerates, commonCore, timing } = ALGORITHMS[model];
  const length = Math.max(2, ALGORITHMS[model].nodesPerFault('rounds')) * F + 1 + random.integer(3);
  const ids = Array.from({ length }, (_, i) => nodeId(`n${i + 1}`));
  const faulty = drawNodes(ids, F, random);
  const liars = tolerates === 'crashes' || commonCore === true ? [] : faulty;
  const crashing = tolerates === 'crashes' && timing === 'synchronous' ? faulty : [];
  // If a core split hides fewer than f values, the message order decides which others a node misses.
  const sideMin = commonCore === true ? F : 1;
  return {
    inputs: Object.fromEntries(ids.map((id) => [id, random.float()])),
    liars,
    value: undefined,
    highSide: sideMin + random.integer(length - liars.length - 2 * sideMin + 1),
    hidesLow: random.chance(0.5),
    crashes: crashing.map((node) => ({ node, afterSends: 1 + random.integer(length - 2) })),
  };
}

function experimentFor(model: Model, attack: Attack): object {
  const { inputs, liars, highSide, crashes } = attack;
  const strategy = schedulerFor({ model }, attack);
  const { tolerates, rules } = ALGORITHMS[model];
  const rule = rules.includes('mean') ? 'mean' : rules[0];
  return {
    experiment: 'agreement',
    engine: 'sim',
    nodes: { inputs: Object.values(inputs) },
    agreement: { model, f: F, rule, stop: { after: 3 } },
    faults: {
      crash: { probability: 0 },
      ...(liars.length > 0 && { liars: { nodes: liars, strategy: defaultStrategyFor(model) } }),
      ...(strategy !== undefined && { scheduler: { strategy, holdMs: 100 } }),
      ...((tolerates === 'lies' || strategy !== undefined) && { highSide }),
      ...(crashes.length > 0 && { plan: crashes }),
    },
  };
}

describe('predictRounds', () => {
  for (const model of [
    'sync-crash',
    'sync-omission',
    'sync-byzantine',
    'async-crash',
    'async-byzantine',
    'async-witness',
  ] as const)
    it(`matches the first two rounds of a simulated attack in ${model} @slow`, async () => {
      for (let seed = 0; seed < quickOrLong(12, 200); seed++) {
        const attack = randomAttack(model, Random.fromSeed(seed));
        const config = configOf(experimentFor(model, attack), { folder: '.', overrides: {} });
        const { plan } = planRun(config, seed).setup;
        const { result } = await simulateResult(config, seed);
        invariant(plan.experiment === 'agreement' && result.experiment === 'agreement', model);
        const predicted = predictRounds(plan, attack);
        for (const round of [1, 2]) {
          const values = Object.values(result.rounds[round]?.values ?? {});
          const where = `seed ${seed}, round ${round}`;
          expect(values, where).to.have.length.above(1);
          expect(predicted[round], where).to.deep.equal(values);
        }
      }
    });
});
