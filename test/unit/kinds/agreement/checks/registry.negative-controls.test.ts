/**
 * Negative controls: runs that theory says must fail. If one of them passed every check, the checks would prove
 * nothing. For each model's requirements, see "Models" and "Averaging rules" in docs/reference/algorithms.md.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { memoryRun, type MemoryRunOptions } from '../../../../support/experiments/memory-run.ts';
import { idsOf, planOf } from '../../../../support/agreement/plans.ts';
import { judgeAgreement } from '../../../../support/judge-agreement.ts';

/** Splits the nodes into two groups, and delays messages between the groups until they're too late to matter. */
const twoCamps =
  (size: number): NonNullable<MemoryRunOptions['latency']> =>
  (from, to) =>
    idsOf(size).includes(from) === idsOf(size).includes(to) ? 1 : 1e6;

function failures(options: Omit<MemoryRunOptions, 'seed'>): string[] {
  const { records } = memoryRun({ seed: 3, ...options });
  const { verdict, checks } = judgeAgreement(options.plan, records);
  expect(verdict).to.equal('fail');
  return checks.filter((check) => check.verdict === 'fail').map(({ name }) => name);
}

describe('a run at or beyond the limits of its fault model', () => {
  it("fails termination in async-crash when n = 2f and the two halves can't communicate in time", () => {
    const plan = planOf({
      inputs: [0, 0, 0, 1, 1, 1],
      rule: 'midpoint',
      f: 3,
      maxRounds: 50,
      outsideModel: 'n > 2f',
    });
    expect(failures({ plan, latency: twoCamps(3) })).to.deep.equal(['termination']);
  });

  it('fails epsilon-agreement in async-crash when n = 2f and the number of rounds is fixed', () => {
    const plan = planOf({
      inputs: [0, 0, 0, 1, 1, 1],
      rule: 'midpoint',
      f: 3,
      stop: 'rounds',
      rounds: 10,
      outsideModel: 'n > 2f',
    });
    expect(failures({ plan, latency: twoCamps(3) })).to.deep.equal(['epsilon-agreement']);
  });

  it('passes in async-crash when n = 2f + 1, despite long delays between two groups', () => {
    const plan = planOf({ inputs: [0, 0, 0, 1, 1, 1, 1], rule: 'midpoint', f: 3 });
    const { records } = memoryRun({ plan, seed: 3, latency: twoCamps(3) });
    expect(judgeAgreement(plan, records).verdict).to.equal('pass');
  });

  for (const rule of ['mean', 'midpoint', 'select', 'median'] as const) {
    it(`fails termination in sync-byzantine with n = 3f, equivocation, and the ${rule} rule`, () => {
      const plan = planOf({
        inputs: [0, 0, 1, 1, 0.5, 0.5],
        model: 'sync-byzantine',
        rule,
        f: 2,
        liars: [nodeId('n5'), nodeId('n6')],
        maxRounds: 50,
        outsideModel: 'n > 3f',
      });
      expect(failures({ plan, strategy: 'split-brain' })).to.include('termination');
    });
  }

  it('fails termination with the median rule under equivocation, even though n > 3f', () => {
    const plan = planOf({
      inputs: [0, 0, 1, 1, 1, 0.5, 0.5],
      model: 'sync-byzantine',
      rule: 'median',
      f: 2,
      liars: [nodeId('n6'), nodeId('n7')],
      maxRounds: 50,
      outsideModel: 'no factor is proven for the median',
    });
    expect(failures({ plan, strategy: 'split-brain' })).to.deep.equal(['termination']);
  });

  it('fails validity when more than f nodes are Byzantine', () => {
    const plan = planOf({
      inputs: [0, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6],
      model: 'sync-byzantine',
      rule: 'mean',
      f: 1,
      liars: [nodeId('n6'), nodeId('n7')],
      maxRounds: 50,
      outsideModel: 'two liars where f = 1',
    });
    expect(failures({ plan, strategy: 'extreme' })).to.include('validity');
  });

  it('is inconclusive when more than f planned crashes leave the other nodes waiting', () => {
    const crashes = ['n1', 'n2'].map((id) => ({ node: nodeId(id), afterSends: 1 }));
    const plan = planOf({ inputs: [0, 0.5, 1, 0.2], crashes, outsideModel: 'allowOverBudget' });
    const { records } = memoryRun({ plan, seed: 3 });
    const { verdict, checks } = judgeAgreement(plan, records);
    // A node that waits forever is indistinguishable from a slow node, so the run ends inconclusively.
    expect(verdict).to.equal('unknown');
    expect(checks.find(({ name }) => name === 'termination')?.verdict).to.equal('unknown');
  });
});
