/** A run that Murmuration stopped is never reported as finished, and a default limit fails only what's stuck. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { type ExperimentInput, run, search } from '../../../pkg/lab/index.ts';
import { long, longIf, quickOrLong } from '../../support/effort.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { runJob } from '../../../pkg/lab/search/job.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { configOf } from '../../../pkg/config/load.ts';

const [inline, temporary] = [inlineProtocols(), temporaryFolders()];
const fixture = (name: string) => join(REPO_ROOT, 'test/fixtures/limits', name);
const simulate = (experiment: object, set = {}) =>
  run(experiment as ExperimentInput, { engine: 'sim', seed: 1, set });
const detailsOf = ({ checks }: Awaited<ReturnType<typeof simulate>>) =>
  checks.map(({ detail }) => detail).join(' ');

function saved(code: string): string {
  const file = join(temporary(), 'code.mjs');
  writeFileSync(file, code);
  return file;
}

/** Broadcasts once a second, and decides after this many rounds. */
const beating = (rounds: number, count: number, more = {}) =>
  inline(
    `export default {
      state: () => ({ round: 0 }),
      start: (node) => node.after(1000, 'round'),
      message() {},
      timer(node) {
        node.broadcast(node.after(1000, 'round') ?? 0);
        if (++node.state.round === ${rounds}) node.decide(1);
      },
    };`,
    { nodes: { count }, protocol: { twice: false }, ...more },
  );

describe('overtime', () => {
  it('lets a large cluster finish what a small one does', async () => {
    expect((await simulate(beating(300, quickOrLong(30, 50)))).verdict).to.equal('pass');
  });

  it("is inconclusive if its events don't cover enough heartbeats, which ends a search", async () => {
    const { verdict, gaps, runs } = await search(beating(-1, 30), { seed: 1, jobs: 1 });
    expect([verdict, runs]).to.deep.equal(['unknown', { pass: 0, fail: 0, unknown: 1 }]);
    expectMentions(gaps[0]!, 'heartbeats', 'master.runMs');
  });

  it('fails a protocol whose backoff never ends, instead of overflowing its timers', async () => {
    const code = `export default {
      state: () => ({ ms: 1 }),
      start: (node) => node.after(1, 'retry'),
      timer: (node) => (node.state.ms < 0 ? node.decide(1) : node.after((node.state.ms *= 2), 'retry')),
    };`;
    const { checks } = await simulate(inline(code));
    expect(checks.flatMap((each) => (each.verdict === 'fail' ? each.name : []))).to.deep.equal([
      'termination',
    ]);
  });
});

describe('the default time limit', () => {
  const schedule = [{ fault: 'pause', nodes: ['n1'], atMs: 0, forMs: 500_000 }];
  const agreement = {
    experiment: 'agreement',
    nodes: { inputs: [0, 1, 2] },
    agreement: { f: 0 },
    faults: { schedule },
  };

  it('counts from the end of the last fault, also in the config.yaml of a run', async () => {
    const out = temporary();
    expect((await run(agreement as ExperimentInput, { engine: 'sim', out })).verdict).to.equal(
      'pass',
    );
    expect((await run(join(out, 'config.yaml'))).timing.runMs).to.be.above(500_000);
  });

  it("doesn't move if the user set it", async () => {
    expect((await simulate(agreement, { 'master.runMs': 120_000 })).verdict).to.equal('unknown');
  });
});

describe('the wait after a restart', () => {
  const faults = { schedule: [{ fault: 'restart', nodes: ['n1'], atMs: 1500, forMs: 5 }] };
  const restarted = (count: number) => beating(2, count, { faults });

  long('is inconclusive if its events run out, unless the user chose its length', async () => {
    const cut = await simulate(restarted(60));
    expect(cut.verdict).to.equal('unknown');
    expectMentions(cut.summary!, 'heartbeats', 'master.holdMs');
    expect((await simulate(restarted(60), { 'master.holdMs': 10_000 })).verdict).to.equal('pass');
  });

  it("doesn't use up protocol.sendsMax", async () => {
    expect((await simulate(restarted(3), { 'protocol.sendsMax': 20 })).verdict).to.equal('pass');
  });

  it("doesn't show in the costs of a run that passes", async () => {
    const { verdict, timing } = await simulate(restarted(3));
    expect(verdict).to.equal('pass');
    expect(timing.runMs).to.be.within(2500, 5000);
  });

  const lateTimer = (tickMs: number, waitMs: number) =>
    inline(
      `export default {
        start(node, saved) { node.after(${tickMs}, 'beat'); node.save(1); saved ? node.after(${waitMs}, 'bug') : node.decide(1); },
        message() {},
        timer: (node, name) => name === 'bug' ? node.decide(2) : node.broadcast(node.after(${tickMs}, name) ?? 0),
      };`,
      {
        nodes: { count: 5 },
        faults: { schedule: [{ ...faults.schedule[0], atMs: 0, after: 'decide' }] },
      },
    );

  it('reaches a timer that was set at the restart, behind many heartbeats', async () => {
    expect((await simulate(lateTimer(10, 8000))).verdict).to.equal('fail');
  });

  it('reaches a nearer timer in every seed of a search', async () => {
    const job = {
      seeds: [1],
      swarm: false,
      isSearch: true,
      fast: true,
      measured: false,
      untilFailure: true,
    };
    const config = configOf(lateTimer(100, 3000), { folder: REPO_ROOT, overrides: {} });
    expect((await runJob({ ...job, config }, simRunner(true)))[0]?.verdict).to.equal('fail');
  });

  it("is long in a search's first seed, which finds a late bug behind heartbeats", async () => {
    const code = `export default {
      state: () => ({ beats: 0 }),
      start(node, saved) { node.state.isBack = saved !== undefined; node.after(100, 'beat'); if (!node.state.isBack) node.decide(1); },
      message() {},
      timer(node) {
        node.broadcast(node.after(100, 'beat') ?? 0);
        if (node.state.isBack && ++node.state.beats === 100) node.decide(2);
      },
    };`;
    const schedule = [{ fault: 'restart', nodes: ['n1'], atMs: 0, after: 'decide', forMs: 5 }];
    const experiment = inline(code, { nodes: { count: 3 }, faults: { schedule } });
    const { failure } = await search(experiment, { seed: 1, jobs: 1, runs: 1 });
    expect(failure?.check).to.equal('integrity');
    expect((await run(failure!.experiment)).verdict).to.equal('fail');
  });
});

const gossip = (file: string, count: number, mode = {}, more = {}) => ({
  experiment: 'gossip',
  nodes: { count },
  gossip: { mode: { file, ...mode }, messages: { count: 1, from: ['n1'] }, ...more },
});

const onlyToN2 = (retryMs = '100') =>
  saved(`export default {
      learned: (node, rumor, from) => from === undefined && node.after(100, rumor),
      timer: (node, rumor) => node.tell('n2', (node.after(${retryMs}, rumor), rumor)),
    };`);

const ticking = () =>
  saved(`export default {
      start: (node) => node.after(100, 'tick'),
      timer: (node) => node.after(100, 'tick'),
      learned: (node, rumor, from) => from === undefined && node.tell('n2', rumor),
    };`);

describe('the wait for a rumor', () => {
  for (const level of ['facts', 'sums']) {
    const set = { 'trace.level': level };

    it(`lets the hub of a star get to every leaf (${level})`, async () => {
      const { summary } = await simulate(
        gossip(fixture('push.mjs'), 60, {}, { topology: 'star' }),
        set,
      );
      expectMentions(summary!, 'reached all 60 nodes');
    });

    it(`doesn't say that it died out while a node is still sending it (${level})`, async () => {
      const result = await simulate(gossip(onlyToN2(), 4, {}, { topology: 'star' }), set);
      expect(result.verdict).to.equal('unknown');
      expect(detailsOf(result)).to.include('still spreading').and.not.include('died out');
    });

    it(`keeps the low coverage of nodes that only tick (${level})`, async () => {
      const result = await simulate(gossip(ticking(), 4), set);
      expect(result.verdict).to.equal('pass');
      expect(detailsOf(result)).to.include('50%').and.not.include('still spreading');
    });

    longIf(level === 'facts')(`still ends at the user's limit (${level})`, async () => {
      const { timing } = await simulate(gossip(onlyToN2(), 4, {}, { settleMs: 2000 }), set);
      expect(timing.runMs).to.be.at.most(2000);
    });
  }

  it('fails a claim after the overtime, and names the limit', async () => {
    const file = onlyToN2(quickOrLong('node.now', '100'));
    const result = await simulate(gossip(file, 3, { reliable: true }));
    expect(result.verdict).to.equal('fail');
    expectMentions(detailsOf(result), 'never reached n3', 'gossip.settleMs');
  });

  it("isn't spent on a rumor that was lost with its origin", async () => {
    const faults = { schedule: [{ fault: 'crash', nodes: ['n1'], atMs: 50 }] };
    const { timing } = await simulate({ ...gossip(onlyToN2(), 3, { reliable: true }), faults });
    expect(timing.runMs).to.be.below(10_000);
  });
});

const summing = (file: string) => ({
  experiment: 'gossip',
  nodes: { count: 12, inputs: { uniform: { min: 0, max: 100 } } },
  averaging: { protocol: { file }, topology: 'line' },
  network: { delayMs: 1500 },
});

describe("an averaging protocol's patience", () => {
  it('follows its graph and delays', async () => {
    expect((await simulate(summing(fixture('far.mjs')))).verdict).to.equal('pass');
  });

  it('still ends if the estimates never get to the mean', async () => {
    const file = saved('export default { cycle() {}, estimate: () => 0 };');
    expect((await simulate(summing(file))).verdict).to.equal('fail');
  });
});
