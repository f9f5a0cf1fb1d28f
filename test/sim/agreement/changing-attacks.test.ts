/** Attackers and custom rules on graphs that change, and attackers that mix kinds of faults. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { STRATEGY_NAMES } from '../../../pkg/faults/adversaries/names.ts';
import {
  ConfigError,
  explore,
  run,
  type ExperimentInput,
  type RunOptions,
} from '../../../pkg/lab/index.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { errorOf, expectPass } from '../../support/experiments/during.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const SEEDS = [1, 2, 3, 4, 5];

const agree = (count: number, agreement: object, liars?: object, options: RunOptions = {}) =>
  run(
    {
      experiment: 'agreement',
      nodes: { count },
      agreement: { model: 'sync-graph', outsideModel: 'label', ...agreement },
      faults: { liars },
    } as ExperimentInput<'agreement'>,
    { engine: 'sim', seed: 1, ...options },
  );

describe('a graph that could change, but never does', () => {
  for (const rule of ['w-msr', 'iabc'])
    for (const topology of ['complete', { kind: 'chord', offsets: [1, 2, 3] }])
      longIf((rule === 'iabc') === (topology === 'complete'))(
        `gives the fixed graph's results against every strategy (${rule}, ${JSON.stringify(topology)})`,
        async () => {
          let compared = 0;
          for (const strategy of STRATEGY_NAMES)
            for (const seed of quickOrLong([1], SEEDS)) {
              const valuesOn = async (graph: object) => {
                const fields = { rule, f: 1, stop: { after: 8 }, ...graph };
                const { rounds, nodes } = await agree(8, fields, { nodes: 1, strategy }, { seed });
                return [rounds.map(({ spread }) => spread), nodes.map(({ decision }) => decision)];
              };
              // Some strategies belong to other models.
              const fixed = await valuesOn({ topology }).catch(
                (error) => void expect(error).to.be.instanceOf(ConfigError),
              );
              if (fixed === undefined) continue;
              expect(
                await valuesOn({ topology, edgeProbability: 0.999999 }),
                strategy,
              ).to.deep.equal(fixed);
              expect(
                await valuesOn({ topology: { sequence: [topology] } }),
                strategy,
              ).to.deep.equal(fixed);
              compared += 1;
            }
          expect(compared).to.be.at.least(10);
        },
      );
});

describe('a custom rule', () => {
  const folder = temporaryFolders();

  function ruleOf(code: string): object {
    const file = join(folder(), 'rule.mjs');
    writeFileSync(file, `export default ${code};`);
    return { file };
  }

  const attacked = (code: string, seed: number) =>
    agree(
      7,
      { f: 1, topology: 'complete', edgeProbability: 0.3, rule: ruleOf(code) },
      { nodes: 1, strategy: 'constant', value: 100 },
      { seed },
    );

  it("never gets an attacker's value untrimmed, however few neighbors it has", async () => {
    for (const seed of SEEDS)
      expectPass(await attacked('(values) => (values[0] + values.at(-1)) / 2', seed));
  });

  it('still fails if it trusts everything that it heard', async () => {
    const { checks } = await attacked('(_, { heard }) => (heard[0] + heard.at(-1)) / 2', 1);
    expect(checks.find(({ name }) => name === 'validity')).to.include({ verdict: 'fail' });
  });

  it("still gets a lone neighbor's value if there are no faults", async () => {
    const rule = ruleOf('(values) => (values[0] + values.at(-1)) / 2');
    expectPass(await agree(2, { f: 0, topology: 'line', rule, stop: { after: 1 } }));
  });

  /** Each node ends with whatever the expression drew in the last round. */
  async function drawsOf(draw: string, fields: object = {}, options: RunOptions = {}) {
    const rule = { ...ruleOf(`(_, { shared }) => ${draw}`), overshoots: true };
    const { nodes } = await agree(
      4,
      { f: 0, rule, stop: { after: 2 }, ...fields },
      undefined,
      options,
    );
    return [...new Set(nodes.map(({ decision }) => decision))];
  }

  it('draws the same shared number on every node, and in both engines', async () => {
    const draws = await drawsOf("shared('a')");
    expect(draws).to.have.length(1);
    expect(await drawsOf("shared('a')", {}, { engine: 'tcp' })).to.deep.equal(draws);
    expect(await drawsOf("shared('a')", { model: 'async-crash' })).to.deep.equal(draws);
  });

  it('draws another shared number for another key, round, or seed', async () => {
    const draws = [
      await drawsOf("shared('a')"),
      await drawsOf("shared('a', 1)"),
      await drawsOf('shared()'),
      await drawsOf("shared('a')", { stop: { after: 3 } }),
      await drawsOf("shared('a')", {}, { seed: 2 }),
    ];
    expect(new Set(draws.flat()).size).to.equal(draws.length);
  });

  it("doesn't change what Math.random() draws", async () => {
    const draws = await drawsOf('Math.random()');
    expect(draws).to.have.length(4);
    expect(await drawsOf('(shared(), Math.random())')).to.deep.equal(draws);
  });

  it('is rejected by the model checker if it draws a shared number', () => {
    const agreement = {
      f: 1,
      rule: { ...ruleOf('([a, b], { shared }) => (shared(), (a + b) / 2)'), factor: 0.5 },
      epsilon: 0.6,
      stop: 'rounds',
    };
    const experiment = { experiment: 'agreement', nodes: { inputs: [0, 1, 2] }, agreement };
    expect(() => explore(experiment as ExperimentInput)).to.throw(/random/);
  });
});

describe('a mix of asymmetric, symmetric, and benign faults', () => {
  const mixed = {
    model: 'sync-mixed',
    rule: 'midpoint',
    f: 3,
    mixed: { asymmetric: 1, symmetric: 1, benign: 1 },
    stop: { after: 10 },
  };
  const nodes = ['n1', 'n2', 'n3'];
  const attacker = {
    nodes,
    strategy: { file: join(REPO_ROOT, 'examples/papers/mixed-faults.mjs') },
  };

  async function worstSpread(count: number): Promise<number> {
    const results = await Promise.all(SEEDS.map((seed) => agree(count, mixed, attacker, { seed })));
    return Math.max(...results.map(({ rounds }) => rounds.at(-1)!.spread));
  }

  it('lets seven nodes converge, but not six', async () => {
    expect(await worstSpread(7)).to.be.below(0.001);
    expect(await worstSpread(6)).to.be.above(0.01);
  });

  it('lets a node stay silent even if the faults fit the model', async () => {
    const roomy = { ...mixed, mixed: { asymmetric: 2, symmetric: 0, benign: 1 } };
    expectPass(await agree(8, roomy, { ...attacker, nodes: ['n1', 'n3'] }));
  });

  it('needs outsideModel, because the attacker could be asymmetric on every node', async () => {
    const error = await errorOf(agree(7, { ...mixed, outsideModel: undefined }, attacker));
    expectMentions(error.message, 'asymmetric', 'outsideModel');
  });

  it("fails if the faults exceed the mix, even though it's labeled", async () => {
    expect(await agree(7, mixed, { nodes, strategy: 'extreme' })).to.include({ verdict: 'fail' });
  });
});
