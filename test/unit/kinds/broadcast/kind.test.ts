import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  broadcastProgress,
  broadcastOutcome,
  broadcastView,
} from '../../../../pkg/kinds/broadcast/view.ts';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { BroadcastMonitor } from '../../../../pkg/kinds/broadcast/run-monitor.ts';
import { ConfigError, type ConfigIssue } from '../../../../pkg/core/errors.ts';
import { loadConfig } from '../../../../pkg/config/load.ts';
import { expectMentions, type Mention } from '../../../support/facts.ts';
import { expectLines } from '../../../support/experiments/run-events.ts';
import { broadcastConfig, simulateBroadcast } from '../../../support/gossip/simulate-broadcast.ts';
import { didYouMean, PROGRESS } from '../../../support/texts.ts';
import { planRun } from '../../../../pkg/lab/planner.ts';

const SMALL = {
  nodes: { count: 5 },
  broadcast: { rate: 40, loadMs: 4000, recoveryMs: 4000 },
  network: { delayMs: 50 },
};

describe('a broadcast experiment', () => {
  for (const variant of ['direct', 'batched', 'star', 'tree', 'topology']) {
    it(`loses no values despite a temporary partition with the "${variant}" variant`, async () => {
      const { result } = await simulateBroadcast({
        ...SMALL,
        broadcast: { ...SMALL.broadcast, variant, recoveryMs: 8000 },
        faults: { schedule: [{ fault: 'partition', nodes: 'minority', atMs: 1000, forMs: 2000 }] },
      });
      const { measures, checks, traffic } = result;
      expect(
        checks.map(({ verdict, detail }) => (verdict === 'pass' ? verdict : detail)),
      ).to.deep.equal(['pass', 'pass']);
      expect(traffic.droppedByFault).to.be.above(0);
      expect(measures).to.include({ lost: 0, neverRead: 0 });
      expect(measures.broadcasts).to.be.above(50);
    });
  }

  it('delivers a value in one network delay plus the batching delay, using about one message per receiver', async () => {
    const { result } = await simulateBroadcast(SMALL);
    const { stableLatencies, messagesPerOp, operations, broadcasts } = result.measures;
    expect(stableLatencies['1']).to.be.within(80, 110);
    expect((messagesPerOp * operations) / broadcasts).to.be.within(3, 5);
    expect(messagesPerOp).to.equal(result.traffic.sent / operations);
  });

  it('fails when values are lost', async () => {
    const { result } = await simulateBroadcast({
      ...SMALL,
      broadcast: { ...SMALL.broadcast, variant: 'flood', topology: 'line' },
      faults: { schedule: [{ fault: 'partition', nodes: ['n3'], atMs: 500, forMs: 2000 }] },
    });
    expect(result.verdict).to.equal('fail');
    expect(result.measures.lost).to.be.above(0);
    expect(result.checks[0]?.verdict).to.equal('fail');
    expectMentions(result.checks[0]?.detail ?? '', result.measures.lost);
  });

  it("doesn't fail when a node loses values in a restart", async () => {
    const { result } = await simulateBroadcast({
      ...SMALL,
      broadcast: { ...SMALL.broadcast, variant: 'batched' },
      faults: { schedule: [{ fault: 'restart', nodes: ['n2'], atMs: 1500, forMs: 500 }] },
    });
    expect(result.verdict).to.not.equal('fail');
  });

  it('produces the same trace for the same seed, and different results for another seed', async () => {
    const [a, b, c] = [
      await simulateBroadcast(SMALL, 7),
      await simulateBroadcast(SMALL, 7),
      await simulateBroadcast(SMALL, 8),
    ];
    expect(a.records).to.deep.equal(b.records);
    expect(a.result.measures).to.not.deep.equal(c.result.measures);
  });
});

describe('a broadcast plan', () => {
  const { setup } = planRun(broadcastConfig(SMALL), 1);

  it('survives a round trip through JSON', () => {
    expect(JSON.parse(JSON.stringify(setup))).to.deep.equal(setup);
  });

  it('broadcasts distinct values and ends with a read from every node', () => {
    const { operations } = setup.plan.experiment === 'broadcast' ? setup.plan : { operations: [] };
    expect(operations.slice(-5).map(({ node, value }) => [node, value])).to.deep.equal(
      ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => [id, null]),
    );
    const values = operations.flatMap(({ value }) => (value === null ? [] : [value]));
    expect(new Set(values).size).to.equal(values.length);
    expect(operations.length).to.be.within(120, 210);
  });

  it('is complete once every node has either responded to all of its operations or crashed', () => {
    if (setup.plan.experiment !== 'broadcast') throw new Error('not of broadcast');
    const [n1, n2] = ['n1', 'n2'].map(nodeId);
    if (n1 === undefined || n2 === undefined) throw new Error('no ids');
    const operations = [n1, n2, n1].map((node) => ({ node, atMs: setup.plan.forMs, value: null }));
    const monitor = new BroadcastMonitor({ ...setup.plan, ids: [n1, n2], operations });
    const untilThen = monitor.conclusion;
    const answer = { node: n1, seq: 0, at: 0, kind: 'operation' };
    monitor.observe(answer);
    expect([...monitor.unfinished]).to.deep.equal([n1, n2]);
    monitor.observe(answer);
    expect([...monitor.unfinished]).to.deep.equal([n2]);
    monitor.nodeDied(n2, false);
    expect([...monitor.unfinished]).to.deep.equal([]);
    expect(untilThen.plannedMs).to.equal(setup.plan.forMs);
    expect(monitor.conclusion).to.not.have.property('plannedMs');
  });
});

/** Returns an experiment's validation errors, or an empty array if it's valid. */
function issuesOf(text: string): readonly ConfigIssue[] {
  try {
    loadConfig({ file: 'x.yaml', text });
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return error.issues;
    throw error;
  }
}

const entry = (fields: string): string =>
  `faults: {schedule: [{fault: pause, forMs: 5, ${fields}}]}`;

describe('broadcast validation', () => {
  const cases: readonly (readonly [more: string, path: string, ...told: readonly Mention[]])[] = [
    [
      'broadcast: {rate: 10000, loadMs: 100000}\nmaster: {runMs: 200000}',
      'broadcast.rate',
      10_000,
      100_000,
    ],
    ['master: {runMs: 5000}', 'master.runMs', 32_000],
    [entry('nodes: f, atMs: 1'), 'faults.schedule[0].nodes', 'f'],
    [entry('nodes: one, atRound: 1'), 'faults.schedule[0]', 'atMs'],
    ['faults: {plan: [{node: n9, afterSends: 1}]}', 'faults.plan[0].node', 'n1', 'n2', 'n3'],
    ['broadcast: {variant: directt}', 'broadcast.variant', didYouMean('direct')],
  ];
  for (const [more, path, ...told] of cases) {
    it(`rejects "${more.replace('\n', ', ')}" and explains why`, () => {
      const issues = issuesOf(`experiment: broadcast\nnodes: {count: 3}\n${more}\n`);
      expect(issues.map((issue) => issue.path)).to.deep.equal([path]);
      expectMentions(issues[0]?.message ?? '', ...told);
    });
  }
});

describe('the broadcast view', () => {
  it('uses the singular "1 value was" when only one value is lost', async () => {
    const { result } = await simulateBroadcast(SMALL);
    const measures = { ...result.measures, lost: 1, neverRead: 1 };
    const failed = { ...result, checks: [], measures };
    expect(broadcastOutcome(failed, Infinity).join('\n')).to.match(/\b1 value was\b/);
    expectMentions(broadcastView.summary(failed), measures.broadcasts, 2);
  });

  it('shows the setup, progress, and statistics', async () => {
    const config = broadcastConfig(SMALL);
    const lines = broadcastProgress(config, 1);
    expectMentions(lines.description, 5, 'broadcast', 'direct', 40, 1);
    expectLines(lines.observe({ kind: 'running' }), PROGRESS.running);
    const { result, records } = await simulateBroadcast(SMALL);
    const told = records.flatMap((record) => lines.observe({ kind: 'record', record }));
    // Progress is reported every 16 operations, which is a tenth of the load (40 operations/s for 4 s).
    expectLines(told, ...told.map((_, i) => [16 * (i + 1)]));
    expect(told.length).to.be.within(8, 13);
    expect(
      lines
        .draw(40)
        .split('\n')
        .every((line) => line.length < 40),
    ).to.equal(true);
    const figures = broadcastOutcome(result, Infinity).join('\n');
    const { operations, broadcasts, messagesPerOp, stableLatencies } = result.measures;
    expectMentions(
      figures,
      operations,
      broadcasts,
      messagesPerOp,
      'median',
      stableLatencies['0.5'] ?? NaN,
    );
  });
});
