/**
 * End-to-end simulator tests for the algorithms that have their own message types. Each algorithm faces every
 * applicable Byzantine strategy, with as many Byzantine nodes as it tolerates, over several seeds.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import { provenFactor } from '../../../pkg/algorithms/agreement/bounds/contraction.ts';
import type { Model, AgreementSetting } from '../../../pkg/algorithms/agreement/plan.ts';
import { toText } from '../../../pkg/core/rational.ts';
import { usableStrategies } from '../../../pkg/kinds/agreement/usable-adversaries.ts';
import { measure, type Measured } from '../../docs/adversaries/measure.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';

const SEEDS = 5;

/** Cluster sizes with n = 3f + 1, the minimum that tolerates f faults. */
const SIZES = [
  { n: 4, f: 1 },
  { n: 7, f: 2 },
] as const;

const CASES: readonly Model[] = [
  'async-witness',
  'sync-gradecast',
  'sync-fca',
  'async-binary',
  'async-delphi',
];

function agreementOf({ model, rule, f }: Omit<AgreementSetting, 'n'>): object {
  const delphi = model === 'async-delphi' ? { delphi: { rho0: '1/4', delta: 2 } } : {};
  return { model, rule, f, epsilon: '1/1000', arithmetic: 'rational', ...delphi };
}

/** Binary inputs in which one node differs from the rest, because unanimous inputs would never change. */
function bits(n: number): readonly number[] {
  return Array.from({ length: n }, (_, index) => (index === 0 ? 1 : 0));
}

function experiment(setting: AgreementSetting, changes: object): AgreementConfig {
  const { model, n } = setting;
  const text = JSON.stringify({
    experiment: 'agreement',
    engine: 'sim',
    nodes: {
      count: n,
      inputs: model === 'async-binary' ? bits(n) : { uniform: { min: -1, max: 1 } },
    },
    agreement: { ...agreementOf(setting), maxRounds: 50 },
    network: { delayMs: { min: 0, max: 20 }, roundMs: 100 },
    ...changes,
  });
  const config = loadConfig({ file: 'test', text, overrides: {} });
  if (config.experiment !== 'agreement') throw new Error('expected an agreement experiment');
  return config;
}

/** Simulates ten runs with six nodes, two of which are Byzantine. */
async function runsOfSix(model: Model, strategy: string): Promise<readonly Measured[]> {
  const [rule] = ALGORITHMS[model].rules;
  const agreement = { ...agreementOf({ model, rule, f: 2 }), maxRounds: 12 };
  const changes = {
    nodes: { count: 6, inputs: [0, 1, 0, 1, 0, 1] },
    agreement: { ...agreement, outsideModel: 'label' },
    faults: { liars: { nodes: 2, strategy } },
  };
  const runs: Measured[] = [];
  for (let seed = 1; seed <= 10; seed++) {
    runs.push(await measure(experiment({ model, rule, n: 6, f: 2 }, changes), seed));
  }
  return runs;
}

function failures(runs: readonly Measured[]): readonly string[] {
  const failed = runs.flatMap(({ checks }) => checks.filter(({ verdict }) => verdict === 'fail'));
  return [...new Set(failed.map(({ name }) => name))];
}

for (const model of CASES) {
  const [rule] = ALGORITHMS[model].rules;
  describe(`${model} in the simulator`, () => {
    for (const strategy of usableStrategies(model)) {
      it(`passes against the ${strategy} Byzantine strategy`, async () => {
        for (const { n, f } of SIZES) {
          for (let seed = 1; seed <= SEEDS; seed++) {
            const faults = { liars: { nodes: f, strategy } };
            const config = experiment({ model, rule, n, f }, { faults });
            const { verdict } = await measure(config, seed);
            expect(verdict, `n = ${n}, seed ${seed}`).to.equal('pass');
          }
        }
      });
    }

    it('passes when nodes crash partway through a broadcast', async () => {
      for (const { n, f } of SIZES) {
        for (let seed = 1; seed <= SEEDS; seed++) {
          const config = experiment(
            { model, rule, n, f },
            { faults: { crash: { probability: 0.05 } } },
          );
          const { verdict } = await measure(config, seed);
          expect(verdict, `n = ${n}, seed ${seed}`).to.equal('pass');
        }
      }
    });
  });
}

describe('Byzantine agreement with too few nodes (n = 3f)', () => {
  it('never terminates in async-binary under the withhold-and-split attack', async () => {
    const runs = await runsOfSix('async-binary', 'withhold-and-split');
    expect(failures(runs)).to.deep.equal(['termination']);
  });

  it('stops converging in async-delphi under the withhold-and-split attack', async () => {
    const runs = await runsOfSix('async-delphi', 'withhold-and-split');
    // Only some runs have to fail, because the attack doesn't work when the Byzantine nodes' first messages arrive too
    // late.
    const still = runs.filter(({ verdict }) => verdict === 'fail');
    expect(still.length).to.be.above(3);
    const factors = still.map((run) => new Set(run.factors.map(toText)));
    expect(factors).to.deep.include(new Set(['1']));
  });

  it('never terminates in sync-fca under the fringe attack', async () => {
    expect(failures(await runsOfSix('sync-fca', 'fringe'))).to.deep.equal(['termination']);
  });
});

describe('sync-gradecast under the grade-split attack', () => {
  it('contracts by exactly t / (n - 2t) in the first round, and reaches zero spread in the second', async () => {
    for (const [n, f] of [
      [4, 1],
      [7, 2],
      [10, 3],
      [13, 3],
    ] as const) {
      const setting: AgreementSetting = { model: 'sync-gradecast', rule: 'mean', n, f };
      const honest = n - f;
      const inputs = Array.from({ length: n }, (_, index) =>
        index < f ? 0 : index < honest ? 1 : 0,
      );
      const faults = { liars: { nodes: f, strategy: 'grade-split' } };
      const config = experiment(setting, { nodes: { count: n, inputs }, faults });
      const { verdict, factors } = await measure(config, 1);
      expect(verdict).to.equal('pass');
      expect(factors.map(toText)).to.deep.equal([toText(provenFactor(setting)!), '0']);
    }
  });
});
