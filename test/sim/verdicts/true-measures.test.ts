/**
 * Metrics must match their definitions and cover all nodes for the whole run. Checks may enforce a theoretical bound
 * only when the assumptions of its proof hold.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { detailsOf, expectMentions } from '../../support/facts.ts';
import type { KindName, Result } from '../../../pkg/experiment/experiment.ts';

async function simulated<K extends KindName>(
  experiment: K,
  fields: object,
  seed = 2,
): Promise<Result<K>> {
  const fresh = JSON.parse(JSON.stringify({ experiment, ...fields }));
  return (await run(fresh, { engine: 'sim', seed })) as Result<K>;
}

const verdictsOf = ({ checks }: Pick<Result, 'checks'>): Readonly<Record<string, string>> =>
  Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));

const detailOf = ({ checks }: Pick<Result, 'checks'>, name: string): string =>
  detailsOf(checks.find((check) => check.name === name) ?? { detail: '' });

/** Returns how long the other four nodes took to detect that n2 had stopped. */
async function detectionOfN2(...schedule: readonly object[]) {
  const fields = { nodes: { count: 5 }, membership: {}, faults: { schedule } };
  return (await simulated('gossip', fields)).measures.membership?.detectionMs['n2'];
}

/** Returns the messages sent per delivery when nodes stop spreading a rumor after `counter` redundant attempts. */
async function cost(counter: number): Promise<number> {
  const gossip = { mode: 'pull', roundMs: 100, stop: { counter }, messages: { count: 4 } };
  const { measures } = await simulated('gossip', { nodes: { count: 100 }, gossip });
  return measures.rumors?.payloadsPerDelivery ?? 0;
}

describe('gossip experiments', () => {
  it('count partitioned nodes as not having received the rumor', async () => {
    const { measures, verdict } = await simulated('gossip', {
      nodes: { count: 6 },
      gossip: { messages: { count: 12, perSecond: 20 } },
      faults: { schedule: [{ fault: 'partition', nodes: ['n1', 'n2', 'n3'], atMs: 0 }] },
    });
    expect(verdict).to.equal('pass');
    expect(measures.rumors).to.include({ coverage: 0.5, all: 0 });
  });

  it("measure crash detection time at every observer, even one that's affected by another fault", async () => {
    const crash = { fault: 'crash', nodes: ['n2'], atMs: 0 };
    const later = { fault: 'delay', atMs: 2900, forMs: 10, ms: 1 };
    const stopped = { fault: 'pause', nodes: ['n5'], atMs: 500, forMs: 7500 };
    const alone = await detectionOfN2(crash);
    expect(alone?.max).to.be.within(500, 3000);
    expect(await detectionOfN2(crash, later)).to.deep.equal(alone);
    expect((await detectionOfN2(crash, stopped))?.max).to.be.above(7000);
  });

  it('count all messages for a rumor, including those sent after every node has received it', async () => {
    // Demers et al. 1987, table 3, reports 2.7, 4.5, and 6.1 messages per site.
    expect(await cost(1)).to.be.closeTo(2.7, 0.3);
    expect(await cost(3)).to.be.closeTo(6.1, 0.5);
  });

  it('measure a push-sum convergence factor that matches the theoretical value', async () => {
    const { measures } = await simulated('gossip', {
      nodes: { count: 200, inputs: { uniform: { min: 0, max: 1 } } },
      averaging: { protocol: 'push-sum', cycles: 10 },
    });
    const squares = measures.averaging?.imbalance ?? [];
    const factor = ((squares[10] ?? 0) / (squares[0] ?? 1)) ** (1 / 10);
    expect(factor).to.be.closeTo(3 - 2 * Math.exp(1 / 4), 0.03);
  });

  it('meet the coverage target set by fanOut.missing, even with 30% message loss', async () => {
    const { measures } = await simulated('gossip', {
      nodes: { count: 80 },
      network: { loss: 0.3 },
      gossip: { mode: 'spec', fanOut: { missing: 0.01 }, messages: { count: 50, perSecond: 100 } },
    });
    expect(measures.rumors?.all).to.be.at.least(0.98);
  });

  it('report delivery times even with 2,000 nodes', async () => {
    const gossip = { mode: 'push', messages: { count: 2 } };
    const { measures } = await simulated('gossip', { nodes: { count: 2000 }, gossip });
    expect(measures.rumors?.lastDeliveryMs?.max).to.be.above(0);
  });

  it('pass when one of two nodes crashes and the other detects it', async () => {
    const schedule = [{ fault: 'crash', nodes: ['n2'], atMs: 0 }];
    const fields = { nodes: { count: 2 }, membership: {}, faults: { schedule } };
    expect((await simulated('gossip', fields)).verdict).to.equal('pass');
  });
});

describe('the built-in checks', () => {
  it('report "unknown" and name broadcast.recoveryMs when the run ends before flooding finishes', async () => {
    const result = await simulated('broadcast', {
      nodes: { count: 3 },
      broadcast: { variant: 'flood', topology: 'line', rate: 20, loadMs: 500, recoveryMs: 0 },
      network: { delayMs: 100 },
    });
    expect(result.verdict).to.equal('unknown');
    expectMentions(detailOf(result, 'nothing-lost'), 'broadcast.recoveryMs');
  });

  it("don't enforce the contraction bound when more than f nodes are Byzantine", async () => {
    const result = await simulated('agreement', {
      nodes: { inputs: [0, 0, 0, 1, 1, 1, 0, 0, 0, 0] },
      agreement: { model: 'sync-byzantine', rule: 'mean', f: 1 },
      faults: { allowOverBudget: true, liars: { nodes: 2, strategy: 'split-brain' } },
    });
    expect(verdictsOf(result)).to.include({ contraction: 'pass', 'epsilon-agreement': 'pass' });
    expectMentions(detailOf(result, 'contraction'), 2, 1);
  });

  it('report no integrity violation when a partition keeps nodes from confirming a gradecast value', async () => {
    const result = await simulated('agreement', {
      nodes: { inputs: [0, 1, 2, 3] },
      agreement: {
        model: 'sync-gradecast',
        rule: 'mean',
        f: 1,
        epsilon: 0.01,
        maxRounds: 12,
        outsideModel: 'label',
      },
      network: { roundMs: 40 },
      faults: {
        allowOverBudget: true,
        schedule: [{ fault: 'partition', atMs: 1, nodes: ['n3'], forMs: 2 }],
      },
    });
    expect(verdictsOf(result)).to.include({ integrity: 'pass' });
    expect(result.checks.find(({ name }) => name === 'synchrony')).to.include({ skipped: true });
  });

  it('report a termination failure when the nodes are undecided and no further event is possible', async () => {
    const result = await simulated('agreement', {
      nodes: { inputs: [0, 1, 1] },
      agreement: { model: 'async-binary', f: 1, outsideModel: 'label' },
      faults: { liars: { nodes: 1, strategy: 'silent' } },
    });
    expect(verdictsOf(result)['termination']).to.equal('fail');
    expectMentions(detailOf(result, 'termination'), 'n1');
  });

  it("ignore a Byzantine node's clock", async () => {
    const result = await simulated('clocks', {
      nodes: [{ id: 'A' }, { id: 'B' }, { id: 'C' }, { id: 'client' }],
      clocks: { f: 1, offsetsMs: [-60, 60, 43_080, 0] },
      network: { delayMs: { min: 10, max: 30 } },
      faults: { liars: { nodes: ['C'] } },
    });
    expect(result.verdict).to.equal('pass');
  });

  it('pass for the "mean" and "midpoint" rules when two of three nodes omit messages', async () => {
    for (const rule of ['mean', 'midpoint']) {
      const result = await simulated('agreement', {
        nodes: { inputs: [0, 1, 0.5] },
        agreement: { model: 'sync-omission', rule, f: 2, epsilon: 0.01 },
        faults: { liars: { nodes: 2, strategy: 'omit' } },
      });
      expect(result.verdict, rule).to.equal('pass');
      expect(verdictsOf(result), rule).to.include({ contraction: 'pass' });
      expect(
        result.faults.filter(({ lies = 0 }) => lies > 0),
        rule,
      ).to.have.length(2);
    }
  });
});

describe('an agreement model', () => {
  for (const model of ['async-witness', 'async-binary', 'sync-gradecast']) {
    it(`uses its default rule if the experiment doesn't set one (${model})`, async () => {
      const inputs = model === 'async-binary' ? [0, 1, 1, 0] : [0, 1, 2, 3];
      const { verdict } = await simulated('agreement', {
        nodes: { inputs },
        agreement: { model, f: 1 },
      });
      expect(verdict).to.equal('pass');
    });
  }
});
