import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ZERO, fromText, max, toText } from '../../../../pkg/core/rational.ts';
import { splitInputs } from '../../../docs/adversaries/worst-case.ts';
import { reportAgreement } from '../../../../pkg/kinds/agreement/result.ts';
import { sidesOf } from '../../../../pkg/kinds/agreement/adversaries.ts';
import { usableStrategies } from '../../../../pkg/kinds/agreement/usable-adversaries.ts';
import { loadConfig } from '../../../../pkg/config/load.ts';
import { toYaml } from '../../../../pkg/config/resolved.ts';
import { expectMentions } from '../../../support/facts.ts';
import { idsOf } from '../../../support/agreement/plans.ts';
import { experimentOf, simulate } from '../../../support/experiments/simulate.ts';
import { planRun, drawsOf } from '../../../../pkg/lab/planner.ts';

const six = { count: 6, inputs: [3, 0, 1, 2, 9, 5] };

function adversaryWith(strategy: string): unknown {
  const config = experimentOf({
    nodes: six,
    agreement: { model: 'sync-omission', f: 2 },
    faults: { liars: { nodes: ['n5', 'n6'], strategy } },
  });
  return planRun(config, 1).setup.adversary;
}

describe('sidesOf', () => {
  const plan = { ids: idsOf(5), inputs: { n1: '1/2', n2: 1, n3: 0, n4: '1/3', n5: 0 } };

  it('sorts nodes by input and splits them at the midpoint, putting a node at the midpoint on the high side', () => {
    const sides = sidesOf({ ...plan, arithmetic: 'rational' });
    expect(sides).to.deep.equal({ low: ['n3', 'n5', 'n4'], high: ['n1', 'n2'] });
  });

  it('puts the requested number of nodes on the high side', () => {
    const sides = sidesOf({ ...plan, arithmetic: 'rational' }, 1);
    expect(sides).to.deep.equal({ low: ['n3', 'n5', 'n4', 'n1'], high: ['n2'] });
  });
});

describe('adversary planning', () => {
  it('adds the scheduler that a strategy needs, and splits the honest nodes into sides', () => {
    const config = experimentOf({
      nodes: six,
      agreement: { model: 'async-byzantine', f: 1 },
      faults: { liars: { nodes: ['n5'], strategy: 'withhold-and-split' }, highSide: 2 },
    });
    const { setup } = planRun(config, 1);
    expect(setup.adversary).to.deep.equal({
      strategy: 'withhold-and-split',
      sides: { low: ['n2', 'n3', 'n4'], high: ['n1', 'n6'] },
      scheduler: { strategy: 'withhold', holdMs: 1000 },
    });
  });

  it('assigns Byzantine nodes to sides for the "own-side" strategy, and plans no sides for "omit"', () => {
    expect(adversaryWith('own-side')).to.deep.equal({
      strategy: 'own-side',
      sides: { low: ['n2', 'n3', 'n4', 'n1'], high: ['n6', 'n5'] },
    });
    expect(adversaryWith('omit')).to.deep.equal({ strategy: 'omit' });
  });

  it('expands faults.crash.ladder into explicit crashes in the resolved experiment', () => {
    const config = experimentOf({
      name: 'ladder',
      nodes: six,
      agreement: { model: 'sync-crash', f: 3 },
      faults: { crash: { ladder: [1, 2] } },
    });
    const plan = planRun(config, 1);
    const crashes = [
      { node: 'n2', afterSends: 3 },
      { node: 'n3', afterSends: 6 },
      { node: 'n4', afterSends: 6 },
    ];
    expect(plan.setup.plan.crashes).to.deep.equal(crashes);
    const again = loadConfig({ file: 'x.yaml', text: toYaml(config, drawsOf(plan)) });
    expect(again.faults.plan).to.deep.equal(crashes);
  });

  it('preserves the adversary settings in the resolved experiment', () => {
    const faults = {
      liars: { nodes: 1, strategy: 'silent-after', lastRound: 2 },
      scheduler: { strategy: 'slow-side', holdMs: 70 },
      highSide: 3,
    };
    const config = experimentOf({
      nodes: six,
      agreement: { model: 'async-byzantine', f: 1 },
      faults,
    });
    const again = loadConfig({ file: 'x.yaml', text: toYaml(config, drawsOf(planRun(config, 1))) });
    expect(again.faults).to.deep.include(faults);
  });
});

/**
 * Returns the spread that remains after a crash ladder, when `lows` of 7 nodes start with 0 and the rest start with 1.
 */
async function spreadLeft(rule: string, ladder: readonly number[], lows: number): Promise<string> {
  const exact = { epsilon: '1/100000', arithmetic: 'rational' };
  const config = experimentOf({
    nodes: { count: 7, inputs: splitInputs(7, lows) },
    agreement: { model: 'sync-crash', rule, f: 3, stop: 'rounds', ...exact },
    faults: { crash: { ladder } },
  });
  const { plan, records } = await simulate(config, 1);
  return reportAgreement(plan.setup.plan, records).rounds[ladder.length]?.exactSpread ?? 'none';
}

describe('a crash ladder (a fixed number of crashes in each round)', () => {
  const LADDERS = [[3], [2, 1], [1, 2], [1, 1, 1]];
  for (const rule of ['mean', 'midpoint', 'select']) {
    it(`slows the "${rule}" rule the most when the first nodes to crash have input 0 and the rest have 1`, async () => {
      for (const ladder of LADDERS) {
        const left = await Promise.all(
          [1, 2, 3, 4, 5, 6].map((lows) => spreadLeft(rule, ladder, lows)),
        );
        const most = left.map((text) => fromText(text) ?? ZERO).reduce(max);
        expect(left[(ladder[0] ?? 0) - 1], `[${ladder.join(', ')}]`).to.equal(toText(most));
      }
    });
  }

  it('leaves 2/35 of the initial spread under the "mean" rule when two of 7 nodes crash, and then one more', async () => {
    expect(await spreadLeft('mean', [2, 1], 2)).to.equal('2/35');
    expect(await spreadLeft('mean', [2, 1], 3)).to.equal('8/175');
  });
});

describe('a run with malformed messages', () => {
  const config = experimentOf({
    nodes: six,
    agreement: { model: 'async-byzantine', rule: 'mean', f: 1, stop: 'rounds', epsilon: 0.01 },
    faults: { liars: { nodes: 1, strategy: 'malformed' } },
  });

  it('passes, severs links to the Byzantine node, and accounts for the messages lost on them', async () => {
    for (const fast of [false, true]) {
      const { plan, records, judgement, outcome } = await simulate(config, 3, { fast });
      const severed = records.filter(({ kind }) => kind === 'severed');
      expect(severed.length).to.be.within(1, 5);
      for (const { peer } of severed) expect(peer).to.equal('n6');
      expect(outcome.orderly).to.equal(true);
      expect(judgement.checks.filter(({ verdict }) => verdict !== 'pass')).to.deep.equal([]);
      const { lostToSevered } = reportAgreement(plan.setup.plan, records).traffic;
      expect(lostToSevered).to.be.above(0);
      const accounts = judgement.checks.find(({ name }) => name === 'accounting')?.detail;
      expectMentions(accounts ?? '', lostToSevered);
    }
  });
});

describe('usableStrategies', () => {
  it('returns only the Byzantine strategies that apply to the model', () => {
    const all = usableStrategies('async-byzantine');
    expect(all).to.include('withhold-and-split').and.not.include('forged-sender');
    expect(usableStrategies('sync-byzantine')).to.deep.equal(
      all.filter((name) => name !== 'withhold-and-split'),
    );
    expect(usableStrategies('async-witness')).to.include.members(['forged-sender', 'witness-lies']);
  });
});
