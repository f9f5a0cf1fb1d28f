/** Figures count what their definitions say, for all nodes and to the end; and bounds hold where they are proven. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { detailsOf, expectTold } from '../../support/facts.ts';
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

/** How long the others of five nodes took to notice that n2 had stopped. */
async function detectionOfN2(...schedule: readonly object[]) {
  const fields = { nodes: { count: 5 }, membership: {}, faults: { schedule } };
  return (await simulated('gossip', fields)).measures.membership?.detectionMs['n2'];
}

/** Messages for each node that hears a rumor, when others lose interest after so many vain attempts. */
async function cost(counter: number): Promise<number> {
  const gossip = { mode: 'pull', roundMs: 100, stop: { counter }, messages: { count: 4 } };
  const { measures } = await simulated('gossip', { nodes: { count: 100 }, gossip });
  return measures.rumors?.payloadsPerDelivery ?? 0;
}

describe('the figures of gossip', () => {
  it('count nodes that were cut off among those that did not hear', async () => {
    const { measures, verdict } = await simulated('gossip', {
      nodes: { count: 6 },
      gossip: { messages: { count: 12, perSecond: 20 } },
      faults: { schedule: [{ fault: 'partition', nodes: ['n1', 'n2', 'n3'], atMs: 0 }] },
    });
    expect(verdict).to.equal('pass');
    expect(measures.rumors).to.include({ coverage: 0.5, all: 0 });
  });

  it('have the time of a death for all who noticed, whatever befell them later or before', async () => {
    const crash = { fault: 'crash', nodes: ['n2'], atMs: 0 };
    const later = { fault: 'delay', atMs: 2900, forMs: 10, ms: 1 };
    const stopped = { fault: 'pause', nodes: ['n5'], atMs: 500, forMs: 7500 };
    const alone = await detectionOfN2(crash);
    expect(alone?.max).to.be.within(500, 3000);
    expect(await detectionOfN2(crash, later)).to.deep.equal(alone);
    expect((await detectionOfN2(crash, stopped))?.max).to.be.above(7000);
  });

  it('have all that a rumor costs, also after everybody has heard', async () => {
    // Demers et al. 1987, table 3: 2.7, 4.5 and 6.1 messages for each site.
    expect(await cost(1)).to.be.closeTo(2.7, 0.3);
    expect(await cost(3)).to.be.closeTo(6.1, 0.5);
  });

  it('compare push-sum with what theory says of it', async () => {
    const { measures } = await simulated('gossip', {
      nodes: { count: 200, inputs: { uniform: { min: 0, max: 1 } } },
      averaging: { protocol: 'push-sum', cycles: 10 },
    });
    const squares = measures.averaging?.imbalance ?? [];
    const factor = ((squares[10] ?? 0) / (squares[0] ?? 1)) ** (1 / 10);
    expect(factor).to.be.closeTo(3 - 2 * Math.exp(1 / 4), 0.03);
  });

  it('reach as many as fanOut asks for, though messages are lost', async () => {
    const { measures } = await simulated('gossip', {
      nodes: { count: 80 },
      network: { loss: 0.3 },
      gossip: { mode: 'spec', fanOut: { missing: 0.01 }, messages: { count: 50, perSecond: 100 } },
    });
    expect(measures.rumors?.all).to.be.at.least(0.98);
  });

  it('have times among thousands of nodes, too', async () => {
    const gossip = { mode: 'push', messages: { count: 2 } };
    const { measures } = await simulated('gossip', { nodes: { count: 2000 }, gossip });
    expect(measures.rumors?.lastDeliveryMs?.max).to.be.above(0);
  });

  it('pass where one of two nodes dies and the other notices', async () => {
    const schedule = [{ fault: 'crash', nodes: ['n2'], atMs: 0 }];
    const fields = { nodes: { count: 2 }, membership: {}, faults: { schedule } };
    expect((await simulated('gossip', fields)).verdict).to.equal('pass');
  });
});

describe('verdicts', () => {
  it('name the setting that ended a flood too early', async () => {
    const result = await simulated('broadcast', {
      nodes: { count: 3 },
      broadcast: { variant: 'flood', topology: 'line', rate: 20, loadMs: 500, recoveryMs: 0 },
      network: { delayMs: 100 },
    });
    expect(result.verdict).to.equal('unknown');
    expectTold(detailOf(result, 'nothing-lost'), 'broadcast.recoveryMs');
  });

  it('hold no run to a bound that is proven for fewer liars', async () => {
    const result = await simulated('agreement', {
      nodes: { inputs: [0, 0, 0, 1, 1, 1, 0, 0, 0, 0] },
      agreement: { model: 'sync-byzantine', rule: 'mean', f: 1 },
      faults: { allowOverBudget: true, liars: { nodes: 2, strategy: 'split-brain' } },
    });
    expect(verdictsOf(result)).to.include({ contraction: 'pass', 'epsilon-agreement': 'pass' });
    expectTold(detailOf(result, 'contraction'), 2, 1);
  });

  it('do not blame a node for values that others could not vouch for', async () => {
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

  it('are sure where nothing can happen any more', async () => {
    const result = await simulated('agreement', {
      nodes: { inputs: [0, 1, 1] },
      agreement: { model: 'async-binary', f: 1, outsideModel: 'label' },
      faults: { liars: { nodes: 1, strategy: 'silent' } },
    });
    expect(verdictsOf(result)['termination']).to.equal('fail');
    expectTold(detailOf(result, 'termination'), 'n1');
  });

  it('take no account of the clock of a liar', async () => {
    const result = await simulated('clocks', {
      nodes: [{ id: 'A' }, { id: 'B' }, { id: 'C' }, { id: 'client' }],
      clocks: { f: 1, offsetsMs: [-60, 60, 43_080, 0] },
      network: { delayMs: { min: 10, max: 30 } },
      faults: { liars: { nodes: ['C'] } },
    });
    expect(result.verdict).to.equal('pass');
  });

  it('hold for omissions by more than half of the nodes, with the rules that tolerate them', async () => {
    for (const rule of ['mean', 'midpoint']) {
      const result = await simulated('agreement', {
        nodes: { inputs: [0, 1, 0.5] },
        agreement: { model: 'sync-omission', rule, f: 2, epsilon: 0.01 },
        faults: { liars: { nodes: 2, strategy: 'omit' } },
      });
      expect(result.checks.filter(({ verdict }) => verdict === 'fail')).to.deep.equal([]);
    }
  });
});

describe('a model', () => {
  for (const model of ['async-witness', 'async-binary', 'sync-gradecast']) {
    it(`has a rule of its own where the file has none: ${model}`, async () => {
      const inputs = model === 'async-binary' ? [0, 1, 1, 0] : [0, 1, 2, 3];
      const { verdict } = await simulated('agreement', {
        nodes: { inputs },
        agreement: { model, f: 1 },
      });
      expect(verdict).to.equal('pass');
    });
  }
});
