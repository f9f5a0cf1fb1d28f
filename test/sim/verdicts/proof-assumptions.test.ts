/** Checks may enforce a theoretical bound only when the assumptions of its proof hold. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { detailsOf, expectMentions } from '../../support/facts.ts';
import type { Result } from '../../../pkg/experiment/experiment.ts';
import { simulated } from '../../support/experiments/simulated-kind.ts';

const verdictsOf = ({ checks }: Pick<Result, 'checks'>): Readonly<Record<string, string>> =>
  Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));

const detailOf = ({ checks }: Pick<Result, 'checks'>, name: string): string =>
  detailsOf(checks.find((check) => check.name === name) ?? { detail: '' });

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
