/** The search by rounds skips most runs of an agreement algorithm, so we compare it with the full search. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  type AgreementMessage,
  agreementProcess,
} from '../../../pkg/algorithms/agreement/protocol.ts';
import type { AgreementPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import { configOf } from '../../../pkg/config/load.ts';
import { pick, Random } from '../../../pkg/core/random.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { agreementScope } from '../../../pkg/kinds/agreement/explore.ts';
import { UserRule } from '../../../pkg/kinds/agreement/user-rule.ts';
import {
  exploreExperiment,
  type ExploreReport,
  type ExploreSettings,
} from '../../../pkg/lab/explore/explore.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { type ExploreScope, exploreStates } from '../../../pkg/sim/explore/explorer.ts';
import { finishSearch } from '../../../pkg/sim/explore/search.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

type Config = ExperimentConfig<'agreement'>;
type Scope = ExploreScope<AgreementMessage>;

const folder = temporaryFolders();

function experiment(inputs: readonly number[], fields: object): Config {
  const agreement = { model: 'async-crash', f: 1, stop: 'rounds', ...fields };
  const data = { experiment: 'agreement', engine: 'sim', nodes: { inputs }, agreement };
  return configOf(data, { folder: '.', overrides: {} }) as Config;
}

/** @param result An expression, which can use the lowest and the highest value. */
function custom(result: string, factor: number): object {
  const file = join(folder(), 'rule.mjs');
  const body = `const [low, high] = [values[0], values.at(-1)]; return ${result};`;
  writeFileSync(file, `export default (values, { own, round }) => { ${body} };`);
  return { file, factor };
}

const explored = (config: Config, settings?: ExploreSettings): ExploreReport =>
  finishSearch(exploreExperiment(config, 1, settings));

/** A replay always uses the full search, and one without steps leaves nothing out. */
const unreduced = (config: Config, settings?: ExploreSettings): ExploreReport =>
  explored(config, { ...settings, replay: [] });

const BY_ROUNDS = { roundOf: ({ round }: AgreementMessage): number => round };

const scopeOf = (config: Config): Scope => scopeFor(planRun(config, 1).setup.plan);

/** Calls a custom rule without the cache. */
function scopeFor(plan: AgreementPlan): Scope {
  const { resendMs: _nothingIsLost, ...rest } = plan;
  const rule = plan.code === undefined ? undefined : new UserRule(plan, { self: '' }).apply;
  return agreementScope(rest, { make: (id) => agreementProcess(id, rest, undefined, rule) });
}

/** Lists who crashed and what each node held in each final state, whether or not a check fails. */
function finalStates(scope: Scope): readonly string[] {
  const found = new Set<string>();
  const check: Scope['check'] = ({ outlines, ended }) => {
    const nodes = [...outlines.values()].map(({ facts, afterSends }) => [
      afterSends !== undefined,
      facts.map(scope.lasting),
    ]);
    if (ended) found.add(JSON.stringify(nodes));
    return undefined;
  };
  finishSearch(exploreStates({ ...scope, check }, { statesMax: Infinity }));
  return [...found].toSorted();
}

const deepest = (searched: Scope): number =>
  Math.max(...exploreStates(searched, { statesMax: Infinity }).map(({ depth }) => depth));

const MIDPOINT = '(low + high) / 2';

/** A midpoint rule that does something else in a few situations, which may or may not break its claim. */
function randomExperiment(random: Random): Config {
  const when = pick(
    ['round === 1', 'own === low', 'high - low < 0.3', 'own === high && round === 1', 'low > 0.2'],
    random,
  );
  const other = pick(
    ['own', 'low', 'high + 0.01', '0.5', '0.6 * low + 0.4 * high', '(low + 2 * high) / 3'],
    random,
  );
  const factor = pick([0.5, 0.7, 0.8], random);
  const inputs = pick(
    [
      [0, 0.25, 1],
      [1, 0, 0.75],
      [0.5, 1, 0],
      [0, 1, 1],
    ],
    random,
  );
  const rule = custom(`${when} ? ${other} : ${MIDPOINT}`, factor);
  return experiment(inputs, { rule, epsilon: 1.01 * factor ** 2 });
}

describe('the search by rounds', () => {
  it('has the same final states and counterexamples as the full search, for right and wrong rules', () => {
    const outcomes = new Set<string | undefined>();
    for (const seed of quickOrLong(
      [2, 5, 6, 14],
      Array.from({ length: 150 }, (_, i) => i + 1),
    )) {
      const config = randomExperiment(Random.fromSeed(seed));
      const [some, all] = [explored(config), unreduced(config)];
      expect(some.violation, `seed ${seed}`).to.deep.equal(all.violation);
      expect(some.verdict).to.equal(all.violation === undefined ? 'pass' : 'fail');
      if (some.verdict === 'pass') expect(some.states).to.be.below(all.states / 2);
      expect(some.endings).to.equal(all.endings);
      const scope = scopeOf(config);
      expect(finalStates({ ...scope, ...BY_ROUNDS })).to.deep.equal(finalStates(scope));
      outcomes.add(all.violation?.text.split(':')[0]);
    }
    expect([...outcomes]).to.include.members([undefined, 'validity', 'contraction']);
  });

  for (const [inputs, fields] of [
    [[0, 0.25, 0.75, 1], { epsilon: 0.4 }],
    [[0, 0.5, 1], { f: 0, epsilon: 0.4 }],
    [[0, 0.5, 1], { epsilon: 0.2, arithmetic: 'rational' }],
  ] as const)
    it(`has the same final states for ${inputs.length} nodes with ${JSON.stringify(fields)}`, () => {
      const scope = scopeOf(experiment(inputs, fields));
      const all = finalStates(scope);
      expect(all).to.not.have.length(0);
      expect(finalStates({ ...scope, ...BY_ROUNDS })).to.deep.equal(all);
    });

  it('has the same final states in async-byzantine', () => {
    // The full search can't finish on the six nodes that this model needs, so we leave the model.
    const rule = custom('(own + 2 * high) / 3', 0.7);
    const { plan } = planRun(experiment([0, 0.25, 0.75, 1], { rule, epsilon: 0.8 }), 1).setup;
    const scope = scopeFor({ ...plan, model: 'async-byzantine' });
    const all = finalStates(scope);
    expect(all).to.not.deep.equal(finalStates(scopeFor(plan)));
    expect(finalStates({ ...scope, ...BY_ROUNDS })).to.deep.equal(all);
  });

  for (const [check, result] of [
    ['contraction', `high - low < 0.2 ? own : ${MIDPOINT}`],
    ['validity', `high - low < 0.2 ? 0.3 : ${MIDPOINT}`],
  ] as const)
    it(`finds a violation of ${check} that only lasts while a node lags, with or without crashes`, () => {
      const config = experiment([0, 0.1, 1], { rule: custom(result, 0.6), epsilon: 0.7 });
      for (const crashes of [0, 1])
        expect(explored(config, { crashes }).violation?.text).to.match(new RegExp(`^${check}: `));
    });

  it("isn't used if nodes halt by their own estimates", () => {
    const config = experiment([0, 0, 1], { f: 0, stop: 'local', epsilon: 0.5 });
    expect(explored(config).states).to.equal(unreduced(config).states);
  });

  it('keeps a counterexample that can be replayed, if the full search hits the limit first', () => {
    const rule = custom(`round === 2 ? own : ${MIDPOINT}`, 0.5);
    const config = experiment([0, 0.5, 1], { rule, epsilon: 0.13 });
    const { violation } = explored(config, { states: 1500 });
    expect(violation).to.include({ mayNotBeShortest: true });
    expect(explored(config, { replay: violation!.path }).verdict).to.equal('fail');
  });

  it("doesn't claim to be complete to any depth while it runs", () => {
    const scope = scopeOf(experiment([0, 0.5, 1], { epsilon: 0.5 }));
    expect(deepest({ ...scope, ...BY_ROUNDS })).to.equal(0);
    expect(deepest(scope)).to.be.above(3);
  });

  for (const [model, inputs, epsilon] of [
    ['async-crash', [0, 0.25, 0.75, 1], 0.2],
    ['async-crash', [0, 0.25, 0.5, 0.75, 1], 0.3],
    ['async-byzantine', [0, 0.1, 0.3, 0.6, 0.8, 1], 0.6],
  ] as const)
    longIf(inputs.length < 6)(
      `finishes ${model} on ${inputs.length} nodes within the usual limit`,
      () => {
        expect(explored(experiment(inputs, { model, epsilon })).verdict).to.equal('pass');
      },
    );
});
