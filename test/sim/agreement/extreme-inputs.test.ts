/** Inputs that stress floating-point arithmetic but satisfy each algorithm's assumptions, so no check should fail. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import { MODELS, type Model } from '../../../pkg/algorithms/agreement/plan.ts';
import { maxTolerableFaults } from '../../../pkg/algorithms/agreement/bounds/resilience.ts';
import { Random, pick } from '../../../pkg/core/random.ts';
import { usableStrategies } from '../../../pkg/kinds/agreement/usable-adversaries.ts';
import { validate } from '../../../pkg/config/validate.ts';
import { guaranteedRounds } from '../../../pkg/kinds/agreement/rounds.ts';
import { quickOrLong } from '../../support/effort.ts';
import { extremeNumbers } from '../../support/agreement/extreme-numbers.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import type { Experiment } from '../../../pkg/experiment/experiment.ts';

const RUNS = quickOrLong(10, 25);

/** The spread of the values, capped at the largest double. It's used to choose an epsilon of similar magnitude. */
const widthOf = (values: readonly number[]): number =>
  Math.min(Number.MAX_VALUE, Math.max(...values) - Math.min(...values));

function agreementFields(model: Model, random: Random): object {
  const { rules, stops, tolerates } = ALGORITHMS[model];
  const stop = pick(stops, random);
  const count = 2 + random.integer(7);
  const f = random.integer(maxTolerableFaults(model, count, stop) + 1);
  const liars = tolerates === 'crashes' ? 0 : random.integer(f + 1);
  const number = extremeNumbers(random);
  const inputs = Array.from(
    { length: count },
    model === 'async-binary' ? () => random.integer(2) : number,
  );
  const width = widthOf(inputs);
  const largest = Math.max(...inputs.map(Math.abs));
  const epsilon = pick([width / 1000, width / 3, width * 2, largest * 1e-13, 1e-9], random);
  const isExact = model === 'sync-fca' || (count <= 5 && random.chance(0.3));
  return {
    experiment: 'agreement',
    engine: 'sim',
    nodes: { count, inputs },
    agreement: {
      model,
      rule: pick(rules, random),
      f,
      stop,
      epsilon,
      ...(model === 'async-delphi' && { delphi: { rho0: width / 7, delta: width } }),
      arithmetic: isExact ? 'rational' : 'float',
    },
    faults: {
      crash: { probability: model === 'sync-mixed' ? 0 : pick([0, 0.03], random) },
      ...(liars > 0 && {
        liars: { nodes: liars, strategy: pick(usableStrategies(model), random) },
      }),
    },
  };
}

function vectorsFields(random: Random): object {
  const rule = pick(['mid-extremes', 'coordinate-wise', 'trimmed-midpoint', 'safe-area'], random);
  const number = extremeNumbers(random);
  const inputs = Array.from({ length: 7 }, () => [number(), number()]);
  const width = widthOf(inputs.flat());
  const hasLiar = (rule === 'trimmed-midpoint' || rule === 'safe-area') && random.chance(0.7);
  const strategy = pick(['split-brain', 'extreme', 'random', 'silent', 'malformed'], random);
  return {
    experiment: 'vectors',
    engine: 'sim',
    nodes: { count: 7 },
    vectors: {
      inputs,
      rule,
      f: 1,
      epsilon: pick([width / 9, width * 2, 1e-3], random),
      validity: rule === 'coordinate-wise' || rule === 'trimmed-midpoint' ? 'box' : 'hull',
    },
    faults: hasLiar ? { liars: { nodes: 1, strategy } } : { crash: { probability: 0.05 } },
  };
}

function clocksFields(random: Random): object {
  const count = 4 + random.integer(3);
  const number = pick(
    [() => 0, () => 0.1, () => 5e-324, () => pick([1e4, -1e4, 1e-9], random), () => -86_400_000],
    random,
  );
  return {
    experiment: 'clocks',
    engine: 'sim',
    nodes: { count },
    clocks: {
      offsetsMs: Array.from({ length: count }, number),
      f: 1,
      rounds: 5,
      periodMs: 500_000,
    },
    network: { clockDrift: pick([0, 1e-6], random), delayMs: pick([0, 1e-9, 5], random) },
    master: { runMs: 86_400_000 },
    faults: random.chance(0.5) ? { liars: { nodes: 1 } } : {},
  };
}

/** Whether termination is guaranteed within `maxRounds`. */
function isPromised(experiment: Experiment): boolean {
  if (experiment.experiment !== 'agreement') return true;
  const rounds = guaranteedRounds(experiment);
  return rounds !== undefined && rounds < experiment.agreement.maxRounds;
}

async function expectNoFailure(name: string, draw: (random: Random) => object): Promise<void> {
  let ran = 0;
  const root = Random.fromSeed(1).fork(name);
  for (let seed = 0; ran < RUNS && seed < 40 * RUNS; seed++) {
    const fields = draw(root.fork(`${seed}`));
    const { experiment } = validate(fields);
    if (experiment === undefined || !isPromised(experiment)) continue;
    ran += 1;
    const { result } = await simulateResult({ ...experiment, name: 'extreme' }, seed);
    const wrong = result.checks.filter(({ verdict }) => verdict === 'fail');
    expect(wrong, `seed ${seed}: ${JSON.stringify(fields)}`).to.deep.equal([]);
  }
  expect(ran).to.equal(RUNS);
}

describe('extreme inputs', () => {
  for (const model of MODELS) {
    it(`don't fail any check in ${model}`, () =>
      expectNoFailure(model, (random) => agreementFields(model, random)));
  }
  it("don't fail any check in vector agreement", () => expectNoFailure('vectors', vectorsFields));
  it("don't fail any check in clock synchronization", () =>
    expectNoFailure('clocks', clocksFields));
});
