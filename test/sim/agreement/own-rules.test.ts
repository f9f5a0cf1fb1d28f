/** Custom averaging rules: how Murmuration runs valid rules, and how it reports invalid ones. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { supportsRule } from '../../../pkg/algorithms/agreement/models/algorithm.ts';
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import { MODELS } from '../../../pkg/algorithms/agreement/plan.ts';
import { errorText } from '../../../pkg/core/errors.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { printScripts } from '../../../pkg/lab/launch/scripts.ts';
import { recheckStored } from '../../../pkg/lab/stored/recheck.ts';
import { shrunkFile } from '../../../pkg/lab/search/shrunk-file.ts';
import { expandSweep } from '../../../pkg/lab/sweep/expand.ts';
import { userCodeTimeouts } from '../../../pkg/user-code/sandbox/timeouts.ts';
import { detailsOf, expectMentions, textMentions, type Mention } from '../../support/facts.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { findShrunkFailure } from '../../support/experiments/search.ts';
import { useShortUserCodeTimeouts } from '../../support/sim-patience.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { store } from '../../support/experiments/stored-runs.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { exploreExperiment } from '../../../pkg/lab/explore/explore.ts';
import { finishSearch } from '../../../pkg/sim/explore/search.ts';

const MIDPOINT = 'export default (values) => (values[0] + values.at(-1)) / 2;';
const MEAN = 'export default (values) => values.reduce((a, b) => a + b) / values.length;';

/** Mistakes that are detected before the run starts. */
const REFUSED: Readonly<Record<string, readonly [code: string, ...facts: readonly Mention[]]>> = {
  'has a syntax error': ['export default (values) => values[0;', 'mine.mjs:1:36'],
  'imports a Node.js module': [
    "import { cpus } from 'node:os';\nexport default () => cpus().length;",
    'mine.mjs:1:22',
    'node:os',
  ],
  'throws while loading': ['const a = null;\na.b();', 'mine.mjs:2:3', 'TypeError'],
  'has no default export': [
    'export const rule = (values) => values[0];',
    'mine.mjs',
    'export default',
    'rule',
  ],
  'calls Math.random at the top level': [
    'const x = Math.random(); export default () => x;',
    'mine.mjs:1:16',
  ],
};

/** Rules that load, but fail when they're first called. */
const BROKEN: typeof REFUSED = {
  "doesn't return a number": [
    '// The first.\nexport default (values) => {\n  return values.first;\n};',
    'mine.mjs:2',
    'undefined',
  ],
  throws: [
    'const firstOf = (list) => list.first.value;\nexport default (values) => firstOf(values);',
    'mine.mjs:1:38',
    'firstOf',
    'TypeError',
  ],
  'returns a promise': ['export default async (values) => values[0];', 'mine.mjs:1', 'Promise'],
};

/** A rule that passes the initial validation, but throws on values that come up during the run. */
const LATE = `export default (values) => {
  if (values[0] > 1.2) throw new Error('too late');
  return (values[0] + values.at(-1)) / 2;
};`;

const ENDLESS = `export default (values) => {
  let x = 0;
  while (x < 1) {
    x *= 2;
  }
  return x;
};`;

const LATE_ENDLESS = `export default (values) => {
  let sum = 1;
  while (values[0] > 1.2 && sum > 0) sum += 1;
  return (values[0] + values.at(-1)) / 2;
};`;

const claiming = (factor: number | string): object => ({ rule: { file: './mine.mjs', factor } });

/** Each check's verdict and details, as one string. */
type Findings = Readonly<Record<'contraction' | 'integrity' | 'termination' | 'validity', string>>;

async function findings(config: ExperimentConfig): Promise<Findings> {
  const { result } = await simulateResult(config, 1);
  const lines = result.checks.map((check) => [check.name, `${check.verdict}: ${detailsOf(check)}`]);
  return Object.fromEntries(lines) as Findings;
}

describe('a custom averaging rule', () => {
  const folder = temporaryFolders();

  /**
   * Writes the rule to `mine.mjs` and loads a five-node experiment, with `fields` merged into its `agreement` section.
   */
  function load(code: string, fields: object = {}, others: object = {}): ExperimentConfig {
    const here = folder();
    writeFileSync(join(here, 'mine.mjs'), code);
    writeFileSync(join(here, 'mean.mjs'), MEAN);
    const experiment = {
      experiment: 'agreement',
      engine: 'sim',
      nodes: { count: 5, inputs: [0, 1, 2, 3, 4] },
      agreement: { model: 'sync-byzantine', f: 1, rule: { file: './mine.mjs' }, ...fields },
      ...others,
    };
    return loadConfig({ file: join(here, 'x.yaml'), text: JSON.stringify(experiment) });
  }

  it('receives the sorted, trimmed values and a context of { n, f, own, heard }', async () => {
    const demanding = `export default (values, { n, f, own, heard }) => {
      const isSorted = heard.every((value, i) => i === 0 || heard[i - 1] <= value);
      const isLeft = heard.slice(f, n - f).join() === values.join();
      if (n !== 5 || f !== 1 || heard.length !== 5 || !heard.includes(own)) throw new Error('sizes');
      if (!isSorted || !isLeft) throw new Error('values');
      return values[1];
    };`;
    const { validity, integrity } = await findings(load(demanding, { maxRounds: 5 }));
    expect(validity).to.match(/^pass/);
    expect(integrity).to.match(/^pass/);
  });

  for (const model of MODELS.filter(
    (name) => supportsRule(ALGORITHMS[name], 'own') && supportsRule(ALGORITHMS[name], 'mean'),
  )) {
    it(`matches the built-in mean in ${model} when it computes the mean`, async () => {
      const nodes = { nodes: { count: 7, inputs: { uniform: { min: 0, max: 1 } } } };
      const [own, built] = await Promise.all(
        [{ file: './mine.mjs' }, 'mean'].map((rule) =>
          simulateResult(load(MEAN, { model, rule }, nodes), 3),
        ),
      );
      expect(own?.result.verdict, JSON.stringify(own?.result.checks)).to.equal('pass');
      const values = [own, built].map((run) =>
        run?.records.filter(({ kind }) => kind === 'round').map(({ value }) => value),
      );
      expect(values[0]).to.have.length.above(7);
      expect(values[0]).to.deep.equal(values[1]);
    });
  }

  it('passes the validity check on identical inputs, even if their floating-point mean rounds up', async () => {
    const nodes = { nodes: { count: 5, inputs: [0.1, 0.1, 0.1, 0.1, 0.1] } };
    expect((0.1 + 0.1 + 0.1) / 3).to.be.above(0.1);
    expect((await findings(load(MEAN, {}, nodes)))['validity']).to.match(/^pass/);
  });

  describe('that claims a contraction factor', () => {
    it('terminates with "stop: rounds" or "stop: local" when the claim holds', async () => {
      for (const stop of ['rounds', 'local']) {
        const config = load(MIDPOINT, { ...claiming('1/2'), stop, epsilon: 0.1 });
        const { termination, contraction } = await findings(config);
        expect(termination).to.match(/^pass/);
        expect(contraction).to.match(/^pass/);
        expectMentions(contraction, 0.5);
      }
    });

    it('runs for exactly as many rounds as that factor requires with "stop: rounds"', async () => {
      // The spread has to shrink from 4 to 0.1, which takes ceil(log(40) / log(1 / factor)) rounds.
      for (const [factor, rounds] of [
        ['1/2', 6],
        ['3/4', 13],
      ] as const) {
        const config = load(MIDPOINT, { ...claiming(factor), stop: 'rounds', epsilon: 0.1 });
        const { records } = await simulateResult(config, 1);
        const decided = records.filter(({ kind }) => kind === 'decide').map(({ round }) => round);
        expect(decided, factor).to.deep.equal(Array.from({ length: 5 }, () => rounds));
      }
    });

    it('fails simulation testing with a reproducible shrunk case when the claim is false', async () => {
      const found = await findShrunkFailure({
        config: load(MIDPOINT, claiming(0.25)),
        check: 'contraction',
      });
      if (found === undefined) throw new Error('nothing was found');
      expectMentions(found.sentence, 0.25, 0.5);
      const again = loadConfig({ file: 'x.yaml', text: shrunkFile(found, 'x.yaml') });
      expect((await findings(again))['contraction']).to.match(/^fail/);
    });

    it('uses only that factor to determine the number of rounds in sync-crash', async () => {
      const fields = { ...claiming('1/2'), model: 'sync-crash', stop: 'rounds', epsilon: 0.1 };
      const { plan } = planRun(load(MIDPOINT, fields), 1).setup;
      // Halving the spread from 4 to below 0.1 takes 6 rounds. The f + 1 = 2 round bound applies only to built-in
      // rules.
      expect(plan.experiment === 'agreement' && plan.rounds).to.equal(6);
    });

    it("isn't searched for a counterexample to the claim if the cluster is large", async () => {
      const nodes = { nodes: { count: 40, inputs: { uniform: { min: 0, max: 1 } } } };
      const { contraction } = await findings(load(MIDPOINT, claiming(0.5), nodes));
      expect(contraction).to.match(/^pass/);
      expectMentions(contraction, 0.5);
    });
  });

  it('passes with "stop: master" but is rejected with "stop: rounds" if it claims no contraction factor', async () => {
    const { contraction } = await findings(load(MIDPOINT));
    expect(contraction).to.match(/^pass/);
    expectMentions(contraction, "doesn't claim");
    const counted = () => load(MIDPOINT, { stop: 'rounds' });
    expectThrowsLabError(counted, 'ERR_CONFIG', 'agreement.stop', 'factor');
  });

  it('fails the validity check when its result is outside the range of the honest values', async () => {
    const { validity } = await findings(load('export default (values) => values.at(-1) + 1;'));
    expect(validity).to.match(/^fail: .*\bn\d\b/);
    expectMentions(validity, 5, 0, 4);
  });

  it('requires float arithmetic, a supported model, and a factor between 0 and 1', () => {
    expectThrowsLabError(
      () => load(MIDPOINT, { arithmetic: 'rational' }),
      'ERR_CONFIG',
      'agreement.arithmetic',
      'float',
    );
    for (const model of ['async-binary', 'sync-fca', 'async-delphi']) {
      expectThrowsLabError(() => load(MIDPOINT, { model }), 'ERR_CONFIG', 'agreement.rule', model);
    }
    expectThrowsLabError(
      () => load(MIDPOINT, claiming('3/2')),
      'ERR_CONFIG',
      'agreement.rule.factor',
      '3/2',
      0,
      1,
    );
  });

  for (const [what, [code, ...facts]] of Object.entries(REFUSED)) {
    it(`is rejected before the run if it ${what}`, async () => {
      const refusal = await findings(load(code)).then(() => 'nothing', errorText);
      expectMentions(refusal, ...facts);
    });
  }

  /**
   * Asserts that the rule's failure on a node ends the run, and that the `integrity` and `termination` checks both name
   * that node.
   */
  async function expectEnded(code: string, ...facts: readonly Mention[]): Promise<void> {
    const { integrity, termination } = await findings(load(code));
    const [, node = 'none'] = /^fail: .*?\b(n\d)\b/.exec(integrity) ?? [];
    expectMentions(integrity, node, ...facts);
    expect(termination).to.match(/^unknown/);
    expectMentions(termination, node);
  }

  for (const [what, [code, ...facts]] of Object.entries(BROKEN))
    it(`ends the run if it ${what}`, () => expectEnded(code, ...facts));

  it('ends the run if it throws mid-run, and the error names the node and source line', () =>
    expectEnded(LATE, 'mine.mjs:2:30', 'Error: too late'));

  describe('that never returns', () => {
    useShortUserCodeTimeouts();

    it('ends the run if it hangs in the first round', () =>
      expectEnded(ENDLESS, 'mine.mjs', userCodeTimeouts.stepMs));

    it('ends the run if it hangs mid-run, and the error names the node and source line', () =>
      expectEnded(LATE_ENDLESS, 'mine.mjs:3', userCodeTimeouts.stepMs));
  });

  it("writes console.log output to its node's log", async () => {
    const talking = 'export default (values) => {\n  console.log(values);\n  return values[1];\n};';
    const { records } = await simulateResult(load(talking, { maxRounds: 3 }), 1);
    const texts = records.filter(({ kind }) => kind === 'log').map(({ text }) => text);
    expect(texts).to.include('[1,2,3]');
  });

  it('is bundled into the run folder, so the run replays exactly', async () => {
    const helper = 'export const half = (a, b) => (a + b) / 2;';
    const config = load(
      "import { half } from './half.mjs';\nexport default (v) => half(v[0], v[2]);",
    );
    assert.ok(config.experiment === 'agreement' && typeof config.agreement.rule !== 'string');
    writeFileSync(join(dirname(config.agreement.rule.file), 'half.mjs'), helper);
    const first = await store(config, 3, folder());
    const second = await store(
      loadConfig({ file: join(first.folder, 'config.yaml') }),
      3,
      folder(),
    );
    for (const name of ['rule.js', 'config.yaml', 'trace.jsonl', 'result.json']) {
      const texts = [first, second].map((run) => readFileSync(join(run.folder, name), 'utf8'));
      expect(texts[0] === texts[1], name).to.equal(true);
    }
    // Round-trip through JSON to drop undefined fields.
    expect(JSON.parse(JSON.stringify(recheckStored(first)))).to.deep.equal(first.result);
    writeFileSync(join(first.folder, 'rule.js'), 'changed');
    expectThrowsLabError(() => recheckStored(first), 'ERR_TRACE', 'rule.js');
  });

  it('is copied alongside the launch scripts', async () => {
    const to = folder();
    const config = { ...load(MIDPOINT), engine: 'tcp' as const };
    await printScripts({ config, source: 'x.yaml', folder: to });
    const written = loadConfig({ file: join(to, 'config.yaml') });
    const { plan } = planRun(written, 1).setup;
    expect(plan).to.deep.equal(planRun(config, 1).setup.plan);
    expect(written.experiment === 'agreement' && written.agreement.rule).to.deep.equal({
      file: join(to, 'rule.js'),
    });
  });

  it('can be swept together with built-in rules', async () => {
    const rules = ['midpoint', { file: './mine.mjs' }, { file: './mean.mjs', factor: '1/3' }];
    const config = load(MIDPOINT, {}, { sweep: { repeat: 1, 'agreement.rule': rules } });
    assert.ok(config.experiment === 'agreement' && typeof config.agreement.rule !== 'string');
    const { cells } = expandSweep(config, dirname(config.agreement.rule.file));
    expect(cells.map(({ values }) => values[0]?.value)).to.deep.equal(rules);
    const details = [];
    for (const cell of cells) details.push((await findings(cell.config))['contraction']);
    // The built-in rule's factor of 1/2 guarantees agreement in 12 rounds. The second rule claims no factor, so it has
    // no bound. The third claims 1/3, which gives 8 rounds.
    expectMentions(details[0]!, 0.5, 12);
    expect(textMentions(details[1]!, 12)).to.equal(false);
    expectMentions(details[2]!, '1/3', 8);
  });

  it('has its claimed contraction factor verified by the model checker', () => {
    const nodes = { nodes: { count: 3, inputs: [0, 0, 1] } };
    const fields = { model: 'async-crash', stop: 'rounds', epsilon: 0.6 };
    const explored = (factor: string): string | undefined => {
      const config = load(MIDPOINT, { ...fields, ...claiming(factor) }, nodes);
      return finishSearch(exploreExperiment(config, 1)).violation?.text;
    };
    expect(explored('1/2')).to.equal(undefined);
    expect(explored('1/4')).to.match(/^contraction: /);
    expectMentions(explored('1/4')!, 0.25, 0.5);
  });
});
