/** Rumors among nodes that come and go: who starts them, whom a node can reply to, and what the numbers mean. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { expectPass } from '../../support/experiments/during.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { gossipFigures } from '../../../pkg/kinds/gossip/view/figures.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import type { LinesFigure } from '../../../pkg/report/page.ts';

const fixture = (name: string): string => join(REPO_ROOT, 'test/fixtures/joins', name);
const SEEDS = quickOrLong([1, 2], [1, 2, 3, 4, 5]);

const simulate = (name: string, set: Record<string, unknown> = {}, seed = 1, out?: string) =>
  run<'gossip'>(fixture(`${name}.yaml`), { engine: 'sim', seed, set, ...(out && { out }) });

const recordsIn = (out: string) =>
  readFileSync(join(out, 'trace.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

describe('a custom gossip protocol', () => {
  const healed = { schedule: [{ fault: 'partition', nodes: ['n8'], atMs: 0, forMs: 6000 }] };

  for (const [whom, set] of Object.entries({
    'a newcomer': {},
    'a newcomer, with membership': { membership: {}, 'network.delayMs': { min: 1, max: 10 } },
    'a node that it had declared dead': { membership: {}, faults: healed, forMs: 15_000 },
  }))
    it(`can reply to ${whom}`, async () => {
      for (const seed of SEEDS) {
        const { checks, measures } = await simulate('pull', set, seed);
        expect(checks.find(({ name }) => name === 'no-errors')).to.include({ verdict: 'pass' });
        expect(measures.rumors!.coverage).to.equal(1);
      }
    });

  for (const [to, set] of [
    ['n99', {}],
    ['n4', { 'gossip.topology': 'ring' }],
  ] as const)
    it(`can't send to ${to}, which it has no link to`, async () => {
      const mode = { file: fixture('stranger.mjs'), settings: { to } };
      const { checks } = await simulate('pull', { ...set, faults: null, 'gossip.mode': mode });
      expect(checks.find(({ name }) => name === 'no-errors')!.detail).to.include(
        `${to} isn't a peer of n1`,
      );
    });

  it('finds only the founders in node.founders', async () => {
    expect((await simulate('mode')).measures.rumors!.coverage).to.equal(1);
  });

  it('finds every node in node.founders if none joins, even in a large-scale simulation', async () => {
    for (const level of ['facts', 'sums'])
      expectPass(await simulate('mode', { faults: null, 'trace.level': level }));
  });
});

describe('the rumors of an open population', () => {
  const folder = temporaryFolders();

  for (const [what, set] of Object.entries({
    'take turns': {},
    'are drawn at random': { 'gossip.messages.from': 'random' },
    'also restart': { 'faults.random.churn.awayMs': 500 },
  }))
    it(`all start if their origins ${what}`, async () => {
      for (const seed of SEEDS) {
        const { measures } = await simulate('open', { ...set, 'gossip.mode': 'spec' }, seed);
        expect(measures.rumors).to.include({ rumors: 50 }).and.not.have.property('unstarted');
      }
    });

  it("are counted if they can't start", async () => {
    const schedule = [
      { fault: 'crash', nodes: ['n1', 'n2'], atMs: 900 },
      { fault: 'join', nodes: ['n3', 'n4'], atMs: 1500 },
    ];
    const { measures, summary } = await simulate('open', {
      'nodes.count': 4,
      faults: { schedule },
    });
    expect(measures.rumors).to.include({ rumors: 47, unstarted: 3 });
    expect(summary).to.include('3 other rumors never started');
  });

  it('start on another node if their origin is restarting', async () => {
    const schedule = [{ fault: 'restart', nodes: ['n1'], atMs: 100, forMs: 2000 }];
    const { measures } = await simulate('open', { 'nodes.count': 4, faults: { schedule } });
    expect(measures.rumors).to.include({ rumors: 50 }).and.not.have.property('unstarted');
    expect(measures.rumors).to.not.have.property('presentCoverage');
  });

  for (const mode of ['spec', 'push-pull'])
    longIf(mode !== 'spec')(`have a presentCoverage that matches the trace (${mode})`, async () => {
      for (const seed of SEEDS) {
        const out = join(folder(), `${seed}`);
        const result = await simulate('open', { 'gossip.mode': mode }, seed, out);
        const records = recordsIn(out);
        const stays = result.nodes.map(({ id, joinedMs = 0 }) => ({
          id,
          from: joinedMs ?? Infinity,
          to:
            records.find((each) => each.action?.kind === 'crash' && each.nodes[0] === id)?.at ??
            Infinity,
        }));
        const shares = records
          .filter(({ kind }) => kind === 'publish')
          .map((start) => {
            const early = stays.filter(({ from }) => from <= start.at);
            const got = records.filter(
              ({ kind, id, node }) =>
                (kind === 'deliver' || kind === 'publish') &&
                id === start.id &&
                early.some((each) => each.id === node),
            );
            const present = early.filter(({ to }) => to > Math.max(...got.map(({ at }) => at)));
            return (
              present.filter(({ id }) => got.some(({ node }) => node === id)).length /
              present.length
            );
          });
        expect(result.measures.rumors!.presentCoverage).to.be.closeTo(
          shares.reduce((a, b) => a + b) / shares.length,
          1e-9,
        );
      }
    });

  it('are described by how many of the present nodes they reached', async () => {
    const set = { 'gossip.mode': 'spec', 'gossip.fanOut': 59, 'gossip.messages.count': 3 };
    const out = join(folder(), 'run');
    const { measures, summary, checks } = await simulate('open', set, 1, out);
    expect(measures.rumors).to.include({ coverage: 0, presentCoverage: 1 });
    const again = [join(out, 'config.yaml'), '--details', '--out', join(folder(), 'again')];
    const { stdout } = await call('run', again);
    for (const text of [summary, checks[0]!.detail, stdout])
      expect(text).to.include('100% of the nodes that were present').and.not.include('reached 0%');
  });

  it('have a column and a figure for presentCoverage in a sweep', async () => {
    const out = join(folder(), 'sweep');
    const sweep = '{repeat: 2, faults.random.churn.stayMs: [2000, 8000]}';
    const args = ['--set', `sweep=${sweep}`, '--set', 'gossip.mode=spec', '--out', out];
    const { stdout } = await call('run', [fixture('open.yaml'), ...args]);
    expectMentions(stdout, 'Of those present', 'presentCoverage');
  });
});

describe('the report of a run with a newcomer', () => {
  const folder = temporaryFolders();

  async function firstFigure(sets: readonly string[]) {
    const config = loadConfig({
      file: join(REPO_ROOT, 'examples/late-join.yaml'),
      overrides: { sets, engine: 'sim', seed: 1 },
    });
    const out = join(folder(), 'run');
    await run(config as never, { out });
    const { plan } = planRun(config, 1).setup;
    return gossipFigures(plan as never, recordsIn(out))[0] as LinesFigure;
  }

  it('has the time to catch up, instead of a line that no curve can reach', async () => {
    const { levels, caption } = await firstFigure([]);
    expect(levels).to.deep.equal([]);
    expect(caption).to.match(/had all earlier rumors within \d+ ms/);
  });

  it('keeps that line without the join', async () => {
    expect((await firstFigure(['faults=null'])).levels).to.have.length(1);
  });
});
