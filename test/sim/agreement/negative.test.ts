/**
 * End-to-end simulator tests of each resilience bound. Every experiment falls just short of its algorithm's condition,
 * so it's rejected with an error that names the condition. If it's run anyway, it's labeled as outside the model and
 * fails against the right adversary. With one more node, it passes against the same adversary.
 *
 * `graph.test.ts` covers graphs that Byzantine nodes can split (the chord network and two cliques), including the exact
 * groups. `controls.test.ts` covers finding and shrinking failures.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import type { Model } from '../../../pkg/algorithms/agreement/plan.ts';
import { outsideModelOf } from '../../../pkg/kinds/kind-lookup.ts';
import { expectMentions } from '../../support/facts.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { mutated } from '../../support/experiments/search.ts';
import { experimentOf, simulate } from '../../support/experiments/simulate.ts';

interface Limit {
  /** The test title, which names the algorithm, the violated bound, and the attack. */
  readonly name: string;
  readonly inputs: readonly number[];
  readonly agreement: { readonly model: Model; readonly [setting: string]: unknown };
  readonly faults: object;
  /** The condition that the error and the outside-model label must mention, along with the model. */
  readonly condition: string;
  /** How the run ends: the nodes reach `maxRounds` without converging (`apart`), or they deadlock (`stuck`). */
  readonly ends: 'apart' | 'stuck';
  /** Inputs with one more node, which satisfies the condition. */
  readonly mended: readonly number[];
}

const zeros = (count: number): number[] => Array.from({ length: count }, () => 0);
const ones = (count: number): number[] => Array.from({ length: count }, () => 1);

const LIMITS: readonly Limit[] = [
  ...(['mean', 'midpoint', 'select'] as const).map((rule): Limit => ({
    name: `fails in sync-byzantine (n = 3t, ${rule}) when equivocation keeps two halves apart`,
    inputs: [...zeros(2), ...ones(4)],
    agreement: { model: 'sync-byzantine', rule, f: 2 },
    faults: { liars: { nodes: 2, strategy: 'split-brain' } },
    condition: 'n > 3f',
    ends: 'apart',
    mended: [...zeros(2), ...ones(5)],
  })),
  {
    name: 'fails in sync-gradecast (n = 3t) when two halves assign grade 2 to different values',
    inputs: [...zeros(2), ...ones(4)],
    agreement: { model: 'sync-gradecast', rule: 'mean', f: 2 },
    faults: { liars: { nodes: 2, strategy: 'quote-split' } },
    condition: 'n > 3f',
    ends: 'apart',
    mended: [...zeros(2), ...ones(5)],
  },
  {
    name: 'deadlocks in async-witness (n = 3t) when the Byzantine nodes stay silent',
    inputs: [...zeros(2), ...ones(4)],
    agreement: { model: 'async-witness', rule: 'midpoint', f: 2 },
    faults: { liars: { nodes: 2, strategy: 'silent' } },
    condition: 'n > 3f',
    ends: 'stuck',
    mended: [...zeros(2), ...ones(5)],
  },
  {
    name: "fails in async-crash (n = 2f) when two halves don't hear from each other in time",
    inputs: [...zeros(2), ...ones(2)],
    agreement: { model: 'async-crash', rule: 'mean', f: 2 },
    faults: { scheduler: { strategy: 'slow-side' } },
    condition: 'n > 2f',
    ends: 'apart',
    mended: [...zeros(2), ...ones(3)],
  },
  {
    name: 'fails in async-byzantine (n = 5t, select) when the adversary combines delays with equivocation',
    inputs: [...zeros(2), ...ones(8)],
    agreement: { model: 'async-byzantine', rule: 'select', f: 2 },
    faults: { liars: { nodes: 2, strategy: 'withhold-and-split' } },
    condition: 'n > 5f',
    ends: 'apart',
    mended: [...zeros(2), ...ones(9)],
  },
  {
    name: 'fails in sync-mixed (n = 3a + 2s + b) when every fault is asymmetric',
    inputs: [...zeros(2), ...ones(4)],
    agreement: {
      model: 'sync-mixed',
      rule: 'mean',
      f: 2,
      mixed: { asymmetric: 2, symmetric: 0, benign: 0 },
    },
    faults: { liars: { nodes: 2, strategy: 'split-brain' } },
    condition: 'n > 3a + 2s + b',
    ends: 'apart',
    mended: [...zeros(2), ...ones(5)],
  },
];

const EXACT = { arithmetic: 'rational', epsilon: '1/1000', maxRounds: 30 };
const NETWORK = { delayMs: { min: 0, max: 20 }, roundMs: 100 };

function experiment(inputs: readonly number[], agreement: object, faults: object, more = {}) {
  return experimentOf({
    nodes: { count: inputs.length, inputs },
    agreement: { ...EXACT, ...agreement, ...more },
    network: NETWORK,
    faults,
  });
}

describe('agreement with one node fewer than its resilience bound requires', () => {
  for (const { name, inputs, agreement, faults, condition, ends, mended } of LIMITS) {
    it(name, async () => {
      const facts = ['agreement.f', condition, agreement.model];
      expectThrowsLabError(() => experiment(inputs, agreement, faults), 'ERR_CONFIG', ...facts);

      const labelled = experiment(inputs, agreement, faults, { outsideModel: 'label' });
      const { judgement, outcome } = await simulate(labelled, 1, { fast: true });
      expectMentions(outsideModelOf(labelled) ?? '', ...facts);
      const termination = judgement.checks.find((check) => check.name === 'termination');
      if (ends === 'apart') {
        expect(judgement.verdict).to.equal('fail');
        expect(termination?.verdict).to.equal('fail');
        expectMentions(termination?.detail ?? '', 30);
      } else {
        // The run is deadlocked, so no node could have decided later.
        expect(termination?.verdict).to.equal('fail');
        expectMentions(outcome.cause ?? '', 'n1', 'n2', 'n3', 'n4');
      }

      const within = experiment(mended, agreement, faults);
      expect((await simulate(within, 1, { fast: true })).judgement.verdict).to.equal('pass');
    });
  }
});

describe('sync-byzantine with n > 3f under equivocation', () => {
  const inputs = [...zeros(3), ...ones(6)];
  const agreement = { model: 'sync-byzantine', rule: 'median', f: 2 };
  const faults = { liars: { nodes: 2, strategy: 'split-brain' } };

  it("doesn't converge with the median rule, which has no proven round count", async () => {
    const counted = () => experiment(inputs, agreement, faults, { stop: 'rounds' });
    expectThrowsLabError(counted, 'ERR_CONFIG', 'agreement.stop', 'median', 9, 2);
    const { judgement } = await simulate(experiment(inputs, agreement, faults), 1, { fast: true });
    expect(judgement.verdict).to.equal('fail');
    const proof = judgement.checks.find(({ name }) => name === 'contraction');
    expectMentions(proof?.detail ?? '', 'median');
    expect(proof?.skipped).to.equal(true);
  });

  it('converges with the midpoint rule', async () => {
    const config = experiment(inputs, { ...agreement, rule: 'midpoint' }, faults);
    expect((await simulate(config, 1, { fast: true })).judgement.verdict).to.equal('pass');
  });
});

describe('async-byzantine with "stop: local"', () => {
  const config = experiment(
    [...zeros(2), ...ones(9)],
    { model: 'async-byzantine', rule: 'midpoint', f: 2, stop: 'local' },
    { liars: { nodes: 2, strategy: 'withhold-and-split' } },
  );

  it('fails the contraction check if it trims t values instead of 2t in round 0', async () => {
    // The nodes and the checks share this function, so the integrity check can't see the mutation.
    const run = mutated(ALGORITHMS['async-byzantine'], 'trim', (original) => {
      return (setting) => original(setting, false);
    });
    const { checks } = (await run(config, 1)).judgement;
    const found = checks.find(({ name }) => name === 'contraction');
    expect(found?.verdict).to.equal('fail');
    expectMentions(found?.detail ?? '', '[1, 1]');
  });

  it('passes against withhold-and-split when it trims 2t values in round 0', async () => {
    expect((await simulate(config, 1, { fast: true })).judgement.verdict).to.equal('pass');
  });
});
