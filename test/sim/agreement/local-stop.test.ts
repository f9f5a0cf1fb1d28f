/** Nodes that estimate how many rounds they need, while Byzantine nodes try to skew the estimate. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { settingOfPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import {
  targetSpread,
  roundsToReach,
} from '../../../pkg/algorithms/agreement/bounds/contraction.ts';
import { exactReader } from '../../../pkg/algorithms/agreement/spread.ts';
import { AgreementHistory } from '../../../pkg/kinds/agreement/checks/history.ts';
import { roundsTable } from '../../../pkg/kinds/agreement/checks/rounds-table.ts';
import { usableStrategies } from '../../../pkg/kinds/agreement/usable-adversaries.ts';
import { detailsOf, expectMentions, textMentions } from '../../support/facts.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { experimentOf, simulate, type Simulated } from '../../support/experiments/simulate.ts';

const SEEDS = 5;

const experiment = (agreement: object, inputs: unknown, faults: object = {}) =>
  experimentOf({
    nodes: { count: 7, inputs },
    agreement: { f: 2, stop: 'local', ...agreement },
    faults,
  });

/** Returns the number of rounds used, and the number needed to converge within epsilon without Byzantine faults. */
function roundsOf({ plan: { setup }, records }: Simulated): { used: number; enough: number } {
  const { plan } = setup;
  const history = AgreementHistory.of(plan, records);
  const used = history.honest.flatMap(({ decisions: [decision] }) => decision?.round ?? []);
  const goal = targetSpread(plan.arithmetic, exactReader(plan.arithmetic)(plan.epsilon)!);
  const apart = roundsTable(history)[0]!.spread;
  const enough = roundsToReach(settingOfPlan(plan), apart, goal, plan.maxRounds);
  return { used: Math.max(...used), enough: enough! };
}

const contractionOf = ({ judgement }: Simulated): string =>
  detailsOf(judgement.checks.find(({ name }) => name === 'contraction')!);

describe('agreement with "stop: local"', () => {
  const TENTHS = [0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7];
  for (const inputs of [TENTHS, TENTHS.map(() => 0.1)]) {
    it(`terminates against every Byzantine strategy with the inputs ${inputs.join(', ')}`, async () => {
      for (const strategy of usableStrategies('sync-byzantine')) {
        for (let seed = 1; seed <= SEEDS; seed++) {
          const faults = { liars: { nodes: 2, strategy } };
          const config = experiment({ model: 'sync-byzantine' }, inputs, faults);
          const run = await simulate(config, seed);
          const { judgement } = run;
          const wrong = judgement.checks.filter(({ verdict }) => verdict !== 'pass');
          expect(wrong, `${strategy}, seed ${seed}`).to.deep.equal([]);
          // The check reports the rounds needed without Byzantine faults, but must not claim a worst-case bound.
          const { used, enough } = roundsOf(run);
          expectMentions(contractionOf(run), used, enough);
          if (used !== enough + 1)
            expect(textMentions(contractionOf(run), enough + 1)).to.equal(false);
        }
      }
    });
  }

  it('never exceeds its reported worst-case round count under crash faults', async () => {
    for (const model of ['sync-crash', 'async-crash']) {
      for (let seed = 0; seed < 40; seed++) {
        const uniform = { min: 0, max: 10 ** (seed % 4) };
        const crash = { probability: 0.02 };
        const run = await simulate(experiment({ model }, { uniform }, { crash }), seed);
        const { used, enough } = roundsOf(run);
        // Allow one extra round, which the nodes use to estimate the round count.
        expect(used, `${model}, seed ${seed}`).to.be.at.most(enough + 1);
        expectMentions(contractionOf(run), used, enough + 1);
      }
    }
  });

  it('is rejected for a rule with no proven contraction factor, even if the inputs are within epsilon', () => {
    const agreement = { model: 'sync-byzantine', rule: 'median', epsilon: 2 };
    const facts = ['agreement.stop', 'median', 7, 2, 'sync-byzantine'];
    expectThrowsLabError(() => experiment(agreement, TENTHS), 'ERR_CONFIG', ...facts);
  });

  it('is rejected when maxRounds leaves no room for the estimation round', () => {
    // Reducing the spread from 0.6 to 0.1 takes 3 rounds at a factor of 1/2.
    const agreement = { model: 'sync-byzantine', epsilon: 0.1 };
    const refused = () => experiment({ ...agreement, maxRounds: 3 }, TENTHS);
    expectThrowsLabError(refused, 'ERR_CONFIG', 'agreement.maxRounds', '3 rounds');
    expect(() => experiment({ ...agreement, maxRounds: 4 }, TENTHS)).not.to.throw();
  });
});
