import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { AgreementPlan } from '../../../../../pkg/algorithms/agreement/plan.ts';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { INCOMPLETE_RUN_TEXT } from '../../../../support/texts.ts';
import { expectMentions } from '../../../../support/facts.ts';
import { memoryRun, type MemoryRunOptions } from '../../../../support/experiments/memory-run.ts';
import { MUTANTS, type Mutant } from '../../../../support/agreement/mutants.ts';
import { planOf } from '../../../../support/agreement/plans.ts';
import { judgeAgreement } from '../../../../support/judge-agreement.ts';

const DELAY = { delay: { kind: 'uniform', min: 0, max: 20 } } as const;
const INPUTS = [0.3, 0.4, 0.5, 0.9, 0.1, 0.75, 0.2];
const CRASHING = planOf({ inputs: INPUTS, f: 2, maxRounds: 30 });
const LYING = planOf({
  inputs: [...INPUTS, 0.6, 0.8, 0.35, 0.15],
  model: 'async-byzantine',
  rule: 'midpoint',
  f: 2,
  maxRounds: 30,
  liars: [nodeId('n10'), nodeId('n11')],
});

interface MutantCase {
  readonly name: string;
  readonly mutant: Mutant;
  readonly plan: AgreementPlan;
  /** The checks that must each fail for at least one of the seeds. */
  readonly caughtBy: readonly string[];
  readonly strategy?: MemoryRunOptions['strategy'];
}

const CASES: readonly MutantCase[] = [
  {
    name: 'trims one value too few',
    mutant: MUTANTS.trimsOneLess,
    plan: LYING,
    strategy: 'extreme',
    caughtBy: ['validity', 'integrity', 'contraction'],
  },
  {
    name: 'trims one value too many',
    mutant: MUTANTS.trimsOneMore,
    plan: LYING,
    caughtBy: ['integrity'],
  },
  {
    name: 'has an off-by-one error in the "select" rule',
    mutant: MUTANTS.trimsOneMore,
    plan: CRASHING,
    caughtBy: ['integrity', 'contraction'],
  },
  {
    name: 'counts a sender twice',
    mutant: MUTANTS.countsOneTwice,
    plan: CRASHING,
    caughtBy: ['integrity', 'contraction'],
  },
  {
    name: 'omits its own value',
    mutant: MUTANTS.forgetsItself,
    plan: CRASHING,
    caughtBy: ['integrity'],
  },
  {
    name: 'waits for one value too few',
    mutant: MUTANTS.waitsForOneLess,
    plan: CRASHING,
    caughtBy: ['integrity'],
  },
  {
    name: 'uses a value that was not sent',
    mutant: MUTANTS.inventsAValue,
    plan: CRASHING,
    caughtBy: ['integrity'],
  },
  {
    name: "doesn't wait for its peers in a synchronous round",
    mutant: MUTANTS.doesNotWait,
    plan: planOf({ inputs: INPUTS, model: 'sync-crash', rule: 'mean', f: 2, maxRounds: 30 }),
    caughtBy: ['integrity', 'contraction'],
  },
  {
    name: 'decides on a value that no node held',
    mutant: MUTANTS.decidesWhatNobodyHeld,
    plan: CRASHING,
    caughtBy: ['integrity', 'epsilon-agreement'],
  },
  {
    name: 'decides twice',
    mutant: MUTANTS.decidesTwice,
    plan: CRASHING,
    caughtBy: ['integrity'],
  },
  {
    name: 'decides in an earlier round than the master chose',
    mutant: MUTANTS.decidesAnEarlierRound,
    plan: CRASHING,
    caughtBy: ['integrity'],
  },
  {
    name: 'decides a round too early',
    mutant: MUTANTS.decidesAnEarlierRound,
    plan: planOf({ inputs: INPUTS, f: 2, stop: 'local' }),
    caughtBy: ['integrity'],
  },
  {
    name: 'secretly sends each peer a different value',
    mutant: MUTANTS.tellsEveryoneSomethingElse,
    plan: CRASHING,
    caughtBy: ['integrity'],
  },
];

const SEEDS = 12;

describe('mutation testing of the agreement checks @slow', () => {
  for (const { name, mutant, plan, strategy, caughtBy } of CASES) {
    it(`catches a node that ${name} (failing checks: ${caughtBy.join(', ')})`, () => {
      const failed = new Set<string>();
      for (let seed = 0; seed < SEEDS; seed++) {
        const { records } = memoryRun({
          plan,
          seed,
          faults: DELAY,
          ...(strategy === undefined ? {} : { strategy }),
          wrap: (honest, id) => (id === 'n2' || id === 'n5' ? mutant(id, plan) : honest),
        });
        const { verdict, checks } = judgeAgreement(plan, records);
        expect(verdict, `seed ${seed}`).to.equal('fail');
        for (const check of checks) if (check.verdict === 'fail') failed.add(check.name);
      }
      expect([...failed]).to.include.members([...caughtBy]);
    });
  }

  it('reports an inconclusive run when a node never decides', () => {
    const { records } = memoryRun({
      plan: CRASHING,
      seed: 1,
      faults: DELAY,
      wrap: (honest, id) => (id === 'n2' ? MUTANTS.neverDecides(id, CRASHING) : honest),
    });
    const { verdict, checks } = judgeAgreement(CRASHING, records);
    expect(verdict).to.equal('unknown');
    const termination = checks.find(({ name }) => name === 'termination')!;
    expect(termination.verdict).to.equal('unknown');
    expectMentions(termination.detail, 'n2', INCOMPLETE_RUN_TEXT);
  });

  it('reports a crash-budget failure when more than f nodes crash', () => {
    const crashes = ['n2', 'n3', 'n4'].map((id) => ({ node: nodeId(id), afterSends: 9 }));
    const plan = { ...CRASHING, crashes };
    const { records } = memoryRun({ plan, seed: 1, faults: DELAY });
    const found = judgeAgreement(plan, records).checks.find(({ name }) => name === 'crash-budget')!;
    expect(found.verdict).to.equal('fail');
    expectMentions(found.detail, 'n2', 'n3', 'n4', 2);
  });
});
