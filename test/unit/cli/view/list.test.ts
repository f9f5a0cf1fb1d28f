import { expect } from 'chai';
import { describe, it } from 'mocha';
import { MODELS } from '../../../../pkg/algorithms/agreement/plan.ts';
import { catalogueText } from '../../../../pkg/cli/view/list.ts';
import { main as run } from '../../../../pkg/cli/run.ts';
import { ADVERSARIES } from '../../../../pkg/faults/adversaries/registry.ts';
import { CATALOGUE, CATALOGUE_NAMES } from '../../../../pkg/lab/catalogue.ts';
import { KIND_NAMES } from '../../../../pkg/kinds/kind-lookup.ts';
import { captured } from '../../../support/processes/capture.ts';
import { expectMentions } from '../../../support/facts.ts';

const listOutput = async (...options: string[]): Promise<string> => {
  const { code, out, err } = await captured(() => run(['--list', ...options]));
  expect({ code, err }).to.deep.equal({ code: 0, err: '' });
  return out;
};

describe('run --list', () => {
  it("prints each entry's name and description on one line, adding its kind in lists that mix kinds", async () => {
    const longest = Math.max(...KIND_NAMES.map(({ length }) => length));
    const kinds = CATALOGUE.experiments.map(
      (kind) => `${kind.name.padEnd(longest)}  ${kind.doc}\n`,
    );
    expect(await listOutput('experiments')).to.equal(kinds.join(''));
    const lines = (await listOutput('adversaries')).split('\n');
    const { doc = '' } = CATALOGUE.adversaries[2] ?? {};
    expect(lines[2]).to.equal(`extreme             liar       ${doc}`);
    expect(lines).to.have.length(ADVERSARIES.length + 1);
  });

  it('includes every registered model and experiment kind, and has no duplicate entries', () => {
    expect(CATALOGUE_NAMES.toSorted()).to.deep.equal(Object.keys(CATALOGUE).toSorted());
    expect(CATALOGUE.models.map(({ name }) => name)).to.have.members([...MODELS]);
    expect(CATALOGUE.experiments.map(({ name }) => name)).to.deep.equal([...KIND_NAMES]);
    for (const name of CATALOGUE_NAMES) {
      const keys = CATALOGUE[name].map((entry) => `${entry.kind} ${entry.name}`);
      expect(new Set(keys).size).to.equal(keys.length);
      expect(keys.length).to.be.above(1);
    }
  });

  it('includes checks that apply only to some runs, such as "linearizable"', async () => {
    expect(await listOutput('checkers')).to.match(/^linearizable +protocol +\S/m);
  });

  for (const [synonym, name] of Object.entries({
    algorithms: 'models',
    checkers: 'checks',
    kinds: 'experiments',
    strategies: 'adversaries',
    graphs: 'topologies',
  })) {
    it(`accepts "${synonym}" as an alias for "${name}"`, async () => {
      expect(await listOutput(synonym)).to.equal(await listOutput(name));
    });
  }

  it("shows each model's requirement and rules, and each rule's models, on one line", async () => {
    const models = await listOutput('models');
    expect(models).to.match(
      /^async-witness .*requires n > 3f; rules: midpoint \(default\), \{file/m,
    );
    expect(models).to.match(/^async-crash .*n > 2f \(n > 3f with stop: local\).*\{file/m);
    expect(models).to.match(/^sync-omission .*n > 2f \(n > f with rule: mean or midpoint\)/m);
    expect(await listOutput('rules')).to.match(/^iabc .*models: sync-graph$/m);
  });

  it('wraps to fit a terminal', () => {
    const lines = catalogueText('models', false, 80).split('\n');
    expect(lines.filter(({ length }) => length >= 80)).to.deep.equal([]);
    expect(lines.filter((line) => /^ +requires /.test(line))).to.have.length(MODELS.length);
  });

  it('prints JSON with --json', async () => {
    for (const name of CATALOGUE_NAMES) {
      expect(JSON.parse(await listOutput(name, '--json'))).to.deep.equal(CATALOGUE[name]);
    }
  });

  it('prints the valid list names when given an unknown name, while plain "run" still requires a file', async () => {
    const strange = await captured(() => run(['--list', 'liars']));
    expect(strange.code).to.equal(64);
    expectMentions(strange.err, 'liars', ...CATALOGUE_NAMES);
    expectMentions((await captured(() => run([]))).err, 'config.yaml');
  });
});
