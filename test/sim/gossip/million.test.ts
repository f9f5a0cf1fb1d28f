/** Scaled-down versions of the million-node examples must match the theoretical predictions. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import type { GossipResult } from '../../../pkg/kinds/gossip/result-format.ts';
import type { GossipConfig } from '../../../pkg/kinds/gossip/schema.ts';
import { reportGossip } from '../../../pkg/kinds/gossip/result.ts';
import type { Page } from '../../../pkg/report/page.ts';
import { configErrorLines, gossipConfig } from '../../support/experiments/config.ts';
import { quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { expectValidPage, simulatePage } from '../../support/pages/run-pages.ts';
import { simulateGossip } from '../../support/gossip/simulate-gossip.ts';

const FILE = join(REPO_ROOT, 'examples/million.yaml');
const AVERAGE_FILE = join(REPO_ROOT, 'examples/million-average.yaml');
const NODES = quickOrLong(2500, 10_000);
const LIVING = 0.9 * NODES;

function load(file: string, ...sets: string[]): GossipConfig {
  const crashes =
    file === FILE ? [`faults.schedule=[{fault: crash, nodes: ${NODES - LIVING}, atMs: 0}]`] : [];
  return gossipConfig({ file, overrides: { sets: [`nodes.count=${NODES}`, ...crashes, ...sets] } });
}

async function run(
  config: GossipConfig,
  seed = 1,
): Promise<{ readonly result: GossipResult; readonly page: Page }> {
  const { page, result } = await simulatePage(config, seed);
  if (result.experiment !== 'gossip') throw new Error('expected a gossip experiment');
  return { result, page };
}

/** Checks a trace against a modified plan, which mimics a protocol that doesn't follow its settings. */
async function verdicts(
  config: GossipConfig,
  change: (plan: Parameters<typeof reportGossip>[0]) => Parameters<typeof reportGossip>[0],
): Promise<Readonly<Record<string, string>>> {
  const { plan, records } = await simulateGossip(JSON.stringify(config));
  const { checks } = reportGossip(change(plan), records);
  return Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));
}

describe('a large-scale gossip simulation', () => {
  it('reaches the predicted coverage under message loss and crashes', async () => {
    const { result, page } = await run(load(FILE));
    expect(result.checks.map(({ name, verdict }) => `${name} ${verdict}`)).to.deep.equal([
      'coverage pass',
      'exactly-once pass',
      'accounting pass',
    ]);
    const { crowd, traffic } = result;
    const [rumor] = crowd?.rumors ?? [];
    expect(crowd).to.include({ nodes: NODES, crashed: NODES / 10 });
    expect(1 + rumor!.delivered + rumor!.missed).to.equal(LIVING);
    expectMentions(result.summary ?? '', (1 + rumor!.delivered) / LIVING, LIVING);
    expect(traffic.droppedByFault / traffic.sent).to.be.closeTo(0.1, 0.01);
    expectValidPage(page);
  });

  for (const mode of ['push', 'pull', 'push-pull']) {
    it(`reaches all live nodes with ${mode} in about the predicted number of rounds`, async () => {
      const { result } = await run(load(FILE, `gossip.mode=${mode}`));
      expect(result.verdict, JSON.stringify(result.checks)).to.equal('pass');
      const theory = result.measures.rumors?.theory;
      if (theory?.kind !== 'rounds') throw new Error('theory tells the number of rounds');
      expect(result.measures.rumors?.all).to.equal(1);
      expect(theory.measuredMean).to.be.closeTo(theory.mean, 6);
    });
  }

  it('averages at the predicted rate, and conserves the sum of the inputs unless messages are lost', async () => {
    const calm = await run(load(AVERAGE_FILE));
    expect(calm.result.verdict, JSON.stringify(calm.result.checks)).to.equal('pass');
    expect(calm.result.measures.averaging?.bias).to.be.closeTo(0, 1e-9);
    const variance = calm.result.measures.averaging?.variance ?? [];
    expect((variance[20]! / variance[0]!) ** (1 / 20)).to.be.closeTo(0.303, 0.02);
    const { result, page } = await run(load(AVERAGE_FILE, 'network.loss=0.1'));
    expect(result.verdict, JSON.stringify(result.checks)).to.equal('pass');
    expect(Math.abs(result.measures.averaging?.bias ?? 0)).to.be.above(1e-9);
    expectValidPage(page);
  });

  it("fails when the nodes' behavior doesn't match the theoretical model", async () => {
    // Use 10,000 nodes, because deviations this small aren't detectable in a small cluster.
    const many = 'nodes.count=10000';
    const spec = await verdicts(load(FILE, many), (plan) => ({
      ...plan,
      rumors: { ...plan.rumors!, fanOut: { kind: 'fixed', peers: 9 } },
    }));
    expect(spec).to.include({ coverage: 'fail', accounting: 'pass' });
    const push = await verdicts(load(FILE, many, 'gossip.mode=push'), (plan) => ({
      ...plan,
      loss: 0,
    }));
    expect(push).to.include({ coverage: 'fail' });
    const averaging = await verdicts(load(AVERAGE_FILE, 'averaging.cycles=10'), (plan) => ({
      ...plan,
      averaging: { ...plan.averaging!, cycles: 60 },
    }));
    expect(averaging).to.include({ average: 'fail' });
  });

  it("is rejected if it's configured for TCP, reliable gossip, or agreement", () => {
    const text = readFileSync(FILE, 'utf8');
    const of = (...sets: string[]): string => configErrorLines(text, { sets }).join('\n');
    expect(of()).to.equal('');
    expectMentions(of('engine=tcp'), 1000, 'engine to sim');
    expectMentions(of('gossip.mode=reliable'), 10_000, 'spec', 'push', 'pull', 'push-pull');
    expect(of('nodes.count=10000', 'gossip.mode=reliable')).to.equal('');
    const agreement = {
      file: join(REPO_ROOT, 'config.yaml'),
      overrides: { sets: ['nodes.count=1001'] },
    };
    expectThrowsLabError(
      () => loadConfig(agreement),
      'ERR_CONFIG',
      'nodes.count',
      'got 1001',
      1000,
    );
  });
});
