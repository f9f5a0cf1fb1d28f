import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { maxTolerableFaults } from '../../../pkg/algorithms/agreement/bounds/resilience.ts';
import { outsideModel } from '../../../pkg/kinds/agreement/rules/registry.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import { resolveDraws, toYaml } from '../../../pkg/config/resolved.ts';
import { validate } from '../../../pkg/config/validate.ts';
import { faultyNodesOf } from '../../../pkg/experiment/schedule.ts';
import { agreementConfig } from '../../support/experiments/config.ts';
import { drawsOf, planRun } from '../../../pkg/lab/planner.ts';

const someIds = fc.uniqueArray(
  fc.integer({ min: 1, max: 9 }).map((i) => `n${i}`),
  { minLength: 1, maxLength: 3 },
);
const trigger = fc.oneof(
  fc.record({ atMs: fc.nat(1000) }),
  fc.record({ atRound: fc.nat(9) }),
  fc.record({ whenDecided: fc.integer({ min: 1, max: 3 }) }),
);
const crash = fc.record({
  fault: fc.constant('crash'),
  nodes: fc.oneof(fc.constantFrom('one', 'f', 2), someIds),
});
const healable = fc.record(
  {
    fault: fc.constantFrom('pause', 'partition'),
    nodes: fc.oneof(fc.constantFrom('one', 'f', 'minority', 2), someIds),
    forMs: fc.integer({ min: 1, max: 99 }),
  },
  { requiredKeys: ['fault', 'nodes'] },
);
const loss = fc.record(
  { fault: fc.constant('loss'), share: fc.constantFrom(0, 0.5), forMs: fc.constant(9) },
  { requiredKeys: ['fault', 'share'] },
);
const entry = fc
  .tuple(fc.oneof(crash, healable, loss), trigger)
  .map(([fault, when]): unknown => ({ ...fault, ...when }));

/** Generates raw experiment data. About half of the experiments are valid. */
const experiments = fc
  .record({
    count: fc.integer({ min: 6, max: 12 }),
    model: fc.constantFrom('async-crash', 'async-byzantine', 'sync-byzantine'),
    probability: fc.constantFrom(0.05, 1),
    liars: fc.nat(1),
    schedule: fc.array(entry, { minLength: 1, maxLength: 3 }),
    outsideModel: fc.constantFrom('refuse', 'label'),
  })
  .map(({ count, model, probability, liars, schedule, outsideModel: breach }): unknown => ({
    name: 'drawn',
    experiment: 'agreement',
    nodes: { count, inputs: { uniform: { min: 0, max: 1 } } },
    agreement: { f: maxTolerableFaults(model, count, 'master'), model, outsideModel: breach },
    faults: {
      crash: { probability },
      ...(liars > 0 && model !== 'async-crash' ? { liars: { nodes: liars } } : {}),
      schedule,
    },
  }));

/** Calls `hold` with many valid experiments. */
async function forValid(
  runs: number,
  hold: (config: AgreementConfig, seed: number) => void,
): Promise<void> {
  const property = fc.property(experiments, fc.nat(), (data, seed) => {
    const { experiment } = validate(data);
    fc.pre(experiment?.experiment === 'agreement');
    hold({ ...experiment, name: 'drawn' }, seed);
  });
  await fc.assert(property, { numRuns: runs });
}

describe('every valid experiment with a schedule', () => {
  it('has at most f permanently faulty nodes, each with only one kind of fault @slow', async () => {
    await forValid(200, (config, seed) => {
      const { setup, schedule } = planRun(config, seed);
      // The schedule may crash the same node more than once, so deduplicate the crashed nodes before counting them.
      const killed = schedule.filter(({ action }) => action.kind === 'crash');
      const fatal = [
        ...setup.plan.liars,
        ...setup.plan.crashes.map(({ node }) => node),
        ...new Set(killed.flatMap(({ nodes }) => nodes)),
      ];
      expect(new Set(fatal).size, 'one way each').to.equal(fatal.length);
      expect(fatal.length).to.be.at.most(config.agreement.f);
      if (outsideModel(config) === undefined) {
        const lost = new Set([...fatal, ...faultyNodesOf(schedule)]);
        expect(lost.size, 'with those that are cut off').to.be.at.most(config.agreement.f);
      }
    });
  });

  it('produces the same plan after its resolved configuration is saved and reloaded @slow', async () => {
    await forValid(50, (config, seed) => {
      const plan = planRun(config, seed);
      const drawn = drawsOf(plan);
      const again = agreementConfig({ file: 'other.yaml', text: toYaml(config, drawn) });
      expect(again).to.deep.equal(resolveDraws(config, drawn));
      for (const { nodes } of again.faults.schedule) expect(nodes).to.be.an('array');
      const replanned = planRun(again, seed);
      expect(replanned.schedule).to.deep.equal(plan.schedule);
      expect(replanned.setup.plan).to.deep.equal(plan.setup.plan);
      expect(toYaml(again, drawsOf(replanned)), 'a fixed point').to.equal(toYaml(config, drawn));
    });
  });
});
