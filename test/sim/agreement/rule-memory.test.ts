/** Each node gets its own instance of a custom averaging rule in every run, so rules can remember earlier rounds. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import Papa from 'papaparse';
import { explore, type Result, run } from '../../../pkg/lab/index.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { main } from '../../../pkg/cli/main.ts';
import { saveRule, SYNC_BYZANTINE } from '../../support/agreement/custom-rules.ts';
import { expectMentions } from '../../support/facts.ts';
import { captured } from '../../support/processes/capture.ts';

const DISTRUST = join(REPO_ROOT, 'test/fixtures/verdicts/distrust');

const WINDOW = join(REPO_ROOT, 'test/fixtures/searches/sliding-window.mjs');

const exploreRule = (file: string) =>
  explore({
    experiment: 'agreement',
    seed: 1,
    nodes: { inputs: [0, 0, 1] },
    agreement: {
      f: 1,
      epsilon: 0.5,
      stop: 'rounds',
      rule: { file, factor: '1/2' },
    },
  });

describe('a custom averaging rule', () => {
  const folder = temporaryFolders();

  function saved(name: string, text: string): string {
    const file = join(folder(), name);
    writeFileSync(file, text);
    return file;
  }

  it("doesn't share its state with other nodes or later runs", async () => {
    for (let attempt = 0; attempt < 2; attempt++) {
      const { checks, rounds } = await run<'agreement'>(`${DISTRUST}.yaml`, { engine: 'sim' });
      const failed = checks.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name);
      expect(failed).to.deep.equal(['validity']);
      expect(rounds.at(-1)?.round).to.equal(66);
      expect(rounds.at(-1)?.values['n1']).to.be.closeTo(6.9933, 0.0001);
    }
  });

  it('starts each run of a sweep with fresh state', async () => {
    const experiment = {
      experiment: 'agreement',
      engine: 'sim',
      seed: 1,
      nodes: { inputs: [0, 0.5, 1, 1.5, 2, 2.5, 3] },
      agreement: { model: 'sync-graph', f: 1, rule: { file: `${DISTRUST}.mjs` } },
      faults: { liars: { nodes: ['n1'], strategy: 'constant', value: 100 } },
      sweep: { repeat: 1, 'faults.liars.nodes': [['n1'], ['n2'], ['n3'], ['n4']] },
    };
    const [config, out] = [
      saved('sweep.yaml', JSON.stringify(experiment)),
      join(folder(), 'sweep'),
    ];
    const { code, stderr } = await call('run', ['--config', config, '--jobs', '1', '--out', out]);
    expect(code, stderr).to.equal(0);
    const { data } = Papa.parse<Record<string, string>>(
      readFileSync(join(out, 'runs.csv'), 'utf8'),
      { header: true, skipEmptyLines: true },
    );
    // The rule bans nodes that it distrusts. If a ban carried over from an earlier run, it would exclude an honest
    // node, and agreement would take more than one round.
    expect(data.map((row) => row['rounds'])).to.deep.equal(['1', '1', '1', '1']);
  });

  it('loses its state when its node restarts, and still passes the integrity check', async () => {
    // The rule moves halfway toward the mean on its first call, and keeps its value on the next nine. Only a node that
    // loses its state can move twice in ten rounds.
    const file = saved(
      'rule.mjs',
      `let calls = 0;
      export default (values, { own }) => {
        const mean = values.reduce((a, b) => a + b) / values.length;
        return ++calls === 1 ? (own + mean) / 2 : calls <= 10 ? own : mean;
      };`,
    );
    const { verdict, rounds } = await run(
      {
        experiment: 'agreement',
        nodes: { inputs: [0, 4, 8, 12] },
        agreement: { model: 'async-crash', f: 1, rule: { file } },
        network: { delayMs: 10 },
        faults: { schedule: [{ fault: 'restart', nodes: ['n1'], atMs: 35, forMs: 1 }] },
      },
      { engine: 'sim', seed: 1 },
    );
    expect(verdict).to.equal('pass');
    const moves = (id: string): number =>
      new Set(rounds.slice(0, 11).map(({ values }) => values[id])).size - 1;
    expect(['n1', 'n2', 'n3', 'n4'].map(moves)).to.deep.equal([2, 1, 1, 1]);
  });

  it("is rejected by the model checker if it's stateful, and accepted otherwise", () => {
    const midpoint = '(values[0] + values.at(-1)) / 2';
    expect(
      exploreRule(saved('rule.mjs', `export default (values) => ${midpoint};`)).verdict,
    ).to.equal('pass');
    const remembering = `const past = []; export default (values) => (past.push(values), ${midpoint});`;
    expectThrowsLabError(
      () => exploreRule(saved('rule.mjs', remembering)),
      'ERR_EXPLORE',
      'agreement.rule',
    );
  });

  it("receives the node's own value in place of a silent neighbor's", async () => {
    const file = saved(
      'rule.mjs',
      `export default (values, { own, self, neighbours }) => {
        const all = ['n1', 'n2', 'n3', 'n4'].map((id) => (id === self ? own : neighbours[id]));
        const [, low, high] = all.sort((a, b) => a - b);
        return (low + high) / 2;
      };`,
    );
    const { verdict, rounds } = await run(
      {
        experiment: 'agreement',
        nodes: { inputs: [1, 2, 3, 4] },
        agreement: { model: 'sync-graph', f: 1, rule: { file } },
        faults: { liars: { nodes: ['n4'], strategy: 'silent' } },
      },
      { engine: 'sim', seed: 1 },
    );
    expect(verdict).to.equal('pass');
    expect(rounds[1]?.values).to.deep.equal({ n1: 1.5, n2: 2, n3: 2.5 });
  });
});

const runWindow = (rule: object, trim = 1) =>
  run({
    experiment: 'agreement',
    engine: 'sim',
    seed: 1,
    nodes: { count: 10 },
    agreement: {
      model: 'sync-graph',
      f: 1,
      edgeProbability: 0.25,
      outsideModel: 'label',
      rule: { file: WINDOW, settings: { window: 4, trim }, ...rule },
    },
    faults: { liars: { nodes: 1, strategy: 'constant', value: 2 } },
  });

const validityOf = ({ checks }: Result) => checks.find(({ name }) => name === 'validity')!;

describe('a rule that averages over a sliding window', () => {
  const folder = temporaryFolders();

  it('fails validity with advice that makes it pass', async () => {
    expectMentions(validityOf(await runWindow({})).advice ?? '', 'agreement.rule.remembers');
    expect((await runWindow({ remembers: true })).verdict).to.equal('pass');
  });

  it("fails without advice if it doesn't trim, with or without remembers", async () => {
    for (const rule of [{}, { remembers: true }])
      expect(validityOf(await runWindow(rule, 0)))
        .to.include({ verdict: 'fail' })
        .and.not.have.property('advice');
  });

  it("says in the verdict that the range wasn't checked if it overshoots", async () => {
    expectMentions(
      (await runWindow({ overshoots: true }, 0)).summary ?? '',
      'range',
      "wasn't checked",
    );
    expect((await runWindow({ remembers: true })).summary).to.not.include("wasn't checked");
    const args = [
      '--config',
      join(REPO_ROOT, 'examples/own-rule/middle.yaml'),
      '--seed',
      '1',
      '--set',
      'agreement.rule.overshoots=true',
    ];
    for (const command of [
      ['sim', '--runs', '2', '--quiet'],
      ['run', '--engine', 'sim', '--set', 'sweep.repeat=2'],
    ]) {
      const { out } = await captured(() =>
        main('murmuration', [...command, ...args, '--out', folder()]),
      );
      expectMentions(out, 'PASS', 'range', "wasn't checked");
    }
  });

  it("isn't confused with a rule without memory that leaves the previous round's range", async () => {
    const file = saveRule(folder(), [
      SYNC_BYZANTINE,
      '(values, { round }) => (round === 2 ? 0.85 : values[0])',
    ]);
    const result = await run(file, {
      engine: 'sim',
      seed: 1,
      set: { 'agreement.stop': { after: 5 } },
    });
    expectMentions(validityOf(result).detail, 'range of honest values in round 2');
    expect(validityOf(result)).to.not.have.property('advice');
  });
});
