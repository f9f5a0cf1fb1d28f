/**
 * Theory's limits, one by one, through the whole lab in the simulator. Each experiment stands just outside
 * the condition of its algorithm. It is refused, with the condition named; run all the same it is labelled,
 * and fails under the right adversary; and with one node more the same adversary achieves nothing.
 *
 * Graphs that liars can cut (the chord network, two cliques) stand in `graph.test.ts`, with the very groups
 * that are kept apart; searching for failures and shrinking them in `controls.test.ts`.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import type { Model } from '../../../pkg/algorithms/agreement/plan.ts';
import { outsideModelOf } from '../../../pkg/kinds/kind-lookup.ts';
import { expectTold } from '../../support/facts.ts';
import { expectRefused } from '../../support/experiments/refusal.ts';
import { mutated } from '../../support/experiments/search.ts';
import { experimentOf, simulate } from '../../support/experiments/simulate.ts';

interface Limit {
  /** The condition that is violated, and by whom. */
  readonly name: string;
  readonly inputs: readonly number[];
  readonly agreement: { readonly model: Model; readonly [setting: string]: unknown };
  readonly faults: object;
  /** What the refusal and the label name, with the model. */
  readonly condition: string;
  /** How the run ends: everybody gives up with values apart, or nothing can happen any more. */
  readonly ends: 'apart' | 'stuck';
  /** The inputs of an experiment within the condition. */
  readonly mended: readonly number[];
}

const zeros = (count: number): number[] => Array.from({ length: count }, () => 0);
const ones = (count: number): number[] => Array.from({ length: count }, () => 1);

const LIMITS: readonly Limit[] = [
  ...(['mean', 'midpoint', 'select'] as const).map((rule): Limit => ({
    name: `sync-byzantine with n = 3t, ${rule}: two-faced liars keep two halves apart`,
    inputs: [...zeros(2), ...ones(4)],
    agreement: { model: 'sync-byzantine', rule, f: 2 },
    faults: { liars: { nodes: 2, strategy: 'split-brain' } },
    condition: 'n > 3f',
    ends: 'apart',
    mended: [...zeros(2), ...ones(5)],
  })),
  {
    name: 'sync-gradecast with n = 3t: both halves see grade 2 for different values',
    inputs: [...zeros(2), ...ones(4)],
    agreement: { model: 'sync-gradecast', rule: 'mean', f: 2 },
    faults: { liars: { nodes: 2, strategy: 'quote-split' } },
    condition: 'n > 3f',
    ends: 'apart',
    mended: [...zeros(2), ...ones(5)],
  },
  {
    name: 'async-witness with n = 3t: without the liars no broadcast is ever delivered',
    inputs: [...zeros(2), ...ones(4)],
    agreement: { model: 'async-witness', rule: 'midpoint', f: 2 },
    faults: { liars: { nodes: 2, strategy: 'silent' } },
    condition: 'n > 3f',
    ends: 'stuck',
    mended: [...zeros(2), ...ones(5)],
  },
  {
    name: 'async-crash with n = 2f: two halves need not hear of each other',
    inputs: [...zeros(2), ...ones(2)],
    agreement: { model: 'async-crash', rule: 'mean', f: 2 },
    faults: { scheduler: { strategy: 'slow-side' } },
    condition: 'n > 2f',
    ends: 'apart',
    mended: [...zeros(2), ...ones(3)],
  },
  {
    name: 'async-byzantine with n = 5t: slow messages and liars together move select across the gap',
    inputs: [...zeros(2), ...ones(8)],
    agreement: { model: 'async-byzantine', rule: 'select', f: 2 },
    faults: { liars: { nodes: 2, strategy: 'withhold-and-split' } },
    condition: 'n > 5f',
    ends: 'apart',
    mended: [...zeros(2), ...ones(9)],
  },
  {
    name: 'sync-mixed with n = 3a + 2s + b: asymmetric liars, as many as are counted',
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

describe('outside its condition', () => {
  for (const { name, inputs, agreement, faults, condition, ends, mended } of LIMITS) {
    it(name, async () => {
      const facts = ['agreement.f', condition, agreement.model];
      expectRefused(() => experiment(inputs, agreement, faults), 'ERR_CONFIG', ...facts);

      const labelled = experiment(inputs, agreement, faults, { outsideModel: 'label' });
      const { judgement, outcome } = await simulate(labelled, 1, { fast: true });
      expectTold(outsideModelOf(labelled) ?? '', ...facts);
      const termination = judgement.checks.find((check) => check.name === 'termination');
      if (ends === 'apart') {
        expect(judgement.verdict).to.equal('fail');
        expect(termination?.verdict).to.equal('fail');
        expectTold(termination?.detail ?? '', 30);
      } else {
        // Nothing can happen any more, so nobody would have decided later.
        expect(termination?.verdict).to.equal('fail');
        expectTold(outcome.cause ?? '', 'n1', 'n2', 'n3', 'n4');
      }

      const within = experiment(mended, agreement, faults);
      expect((await simulate(within, 1, { fast: true })).judgement.verdict).to.equal('pass');
    });
  }
});

describe('what is within its condition, and yet not proven', () => {
  const inputs = [...zeros(3), ...ones(6)];
  const agreement = { model: 'sync-byzantine', rule: 'median', f: 2 };
  const faults = { liars: { nodes: 2, strategy: 'split-brain' } };

  it('a median does not converge with two-faced liars, and has no number of rounds', async () => {
    const counted = () => experiment(inputs, agreement, faults, { stop: 'rounds' });
    expectRefused(counted, 'ERR_CONFIG', 'agreement.stop', 'median', 9, 2);
    const { judgement } = await simulate(experiment(inputs, agreement, faults), 1, { fast: true });
    expect(judgement.verdict).to.equal('fail');
    const proof = judgement.checks.find(({ name }) => name === 'contraction');
    expectTold(proof?.detail ?? '', 'median');
    expect(proof?.skipped).to.equal(true);
  });

  it('a midpoint does, in the same place', async () => {
    const config = experiment(inputs, { ...agreement, rule: 'midpoint' }, faults);
    expect((await simulate(config, 1, { fast: true })).judgement.verdict).to.equal('pass');
  });
});

describe('async-byzantine that estimates its rounds', () => {
  const config = experiment(
    [...zeros(2), ...ones(9)],
    { model: 'async-byzantine', rule: 'midpoint', f: 2, stop: 'local' },
    { liars: { nodes: 2, strategy: 'withhold-and-split' } },
  );

  it('must trim 2t in round 0: with t, values leave the range on which an estimate rests', async () => {
    // Nodes and checks ask the algorithm alike, so it is not the rule that is seen to be another one.
    const run = mutated(ALGORITHMS['async-byzantine'], 'trim', (original) => {
      return (setting) => original(setting, false);
    });
    const { checks } = (await run(config, 1)).judgement;
    const found = checks.find(({ name }) => name === 'contraction');
    expect(found?.verdict).to.equal('fail');
    expectTold(found?.detail ?? '', '[1, 1]');
  });

  it('passes as it is', async () => {
    expect((await simulate(config, 1, { fast: true })).judgement.verdict).to.equal('pass');
  });
});
