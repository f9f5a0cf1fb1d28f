import { expect } from 'chai';
import { it } from 'mocha';
import { ALGORITHMS } from '../../../../pkg/algorithms/agreement/models/registry.ts';
import { AVERAGES, type Model } from '../../../../pkg/algorithms/agreement/plan.ts';
import { PLAIN_MODELS } from '../../../support/experiments/settings.ts';
import { provenFactor } from '../../../../pkg/algorithms/agreement/bounds/contraction.ts';
import { maxTolerableFaults } from '../../../../pkg/algorithms/agreement/bounds/resilience.ts';
import { Random } from '../../../../pkg/core/random.ts';
import type { StrategyName } from '../../../../pkg/faults/adversaries/names.ts';
import { randomCrashPlan } from '../../../../pkg/faults/crash-plan.ts';
import { usableStrategies } from '../../../../pkg/kinds/agreement/usable-adversaries.ts';
import { quickOrLong } from '../../../support/effort.ts';
import { memoryRun } from '../../../support/experiments/memory-run.ts';
import { ARITHMETIC_NAMES, idsOf, planOf, randomInputs } from '../../../support/agreement/plans.ts';
import { judgeAgreement } from '../../../support/judge-agreement.ts';

const SEEDS_PER_CELL = quickOrLong(2, 6);

/**
 * The Byzantine strategies to test. We exclude `malformed` because this harness lacks the parsing step that rejects
 * malformed messages.
 */
const lies = (model: Model): readonly StrategyName[] =>
  usableStrategies(model).filter((name) => name !== 'malformed');

/**
 * Each random run stays within its fault model. In Byzantine models, part of the fault budget goes to Byzantine nodes.
 * The rest goes to crashes in the middle of a multicast.
 */
for (const model of PLAIN_MODELS) {
  for (const rule of AVERAGES) {
    for (const stop of ALGORITHMS[model].stops) {
      for (const arithmetic of ARITHMETIC_NAMES) {
        const name = `${model}, ${rule}, stop: ${stop}, ${arithmetic}`;
        it(`passes every check in random agreement runs: ${name}`, () => {
          for (let seed = 0; seed < SEEDS_PER_CELL; seed++) {
            const random = Random.fromSeed(seed).fork(name);
            const n = 4 + random.integer(9);
            const f = random.integer(maxTolerableFaults(model, n, stop) + 1);
            if (provenFactor({ model, rule, n, f }) === undefined) continue;
            const lying = ALGORITHMS[model].tolerates !== 'crashes';
            const ids = random.shuffle(idsOf(n));
            const liars = lying ? ids.slice(0, random.integer(f + 1)) : [];
            const plan = planOf({
              inputs: randomInputs(n, random),
              model,
              rule,
              f,
              stop,
              arithmetic,
              maxRounds: 400,
              liars,
              crashes: randomCrashPlan({
                candidates: ids.filter((id) => !liars.includes(id)),
                budget: f - liars.length,
                probability: 0.05,
                random,
              }),
            });
            const strategy = random.shuffle(lies(model))[0]!;
            const { records } = memoryRun({
              plan,
              seed,
              strategy,
              faults: { delay: { kind: 'uniform', min: 0, max: 20 } },
            });
            const { verdict, checks } = judgeAgreement(plan, records);
            const text = JSON.stringify({ seed, n, f, strategy, checks }, null, 1);
            expect(verdict, text).to.equal('pass');
          }
        });
      }
    }
  }
}
