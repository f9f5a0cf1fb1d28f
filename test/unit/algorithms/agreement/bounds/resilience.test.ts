import { expect } from 'chai';
import { describe, it } from 'mocha';
import { STOPS } from '../../../../../pkg/algorithms/agreement/plan.ts';
import type { Model, StopKind } from '../../../../../pkg/algorithms/agreement/plan.ts';
import {
  maxTolerableFaults,
  checkResilience,
} from '../../../../../pkg/algorithms/agreement/bounds/resilience.ts';
import { quorumOf, trimOf } from '../../../../../pkg/algorithms/agreement/rules.ts';
import { PLAIN_MODELS } from '../../../../support/experiments/settings.ts';
import { expectMentions, textMentions } from '../../../../support/facts.ts';

const check = (model: Model, n: number, f: number, stop: StopKind = 'rounds') =>
  checkResilience({ model, rule: 'mean', n, f }, stop);

describe('the resilience condition', () => {
  const edges: readonly (readonly [model: Model, stop: StopKind, n: number, f: number])[] = [
    ['sync-crash', 'rounds', 4, 3],
    ['sync-crash', 'master', 4, 3],
    ['sync-crash', 'local', 10, 3],
    ['async-crash', 'rounds', 7, 3],
    ['async-crash', 'master', 7, 3],
    ['async-crash', 'local', 10, 3],
    ['sync-byzantine', 'rounds', 10, 3],
    ['sync-byzantine', 'local', 10, 3],
    ['async-byzantine', 'rounds', 16, 3],
    ['async-byzantine', 'local', 16, 3],
  ];
  for (const [model, stop, n, f] of edges) {
    it(`requires at least ${n} nodes for f = ${f} in ${model} with "stop: ${stop}"`, () => {
      expect(check(model, n, f, stop).holds).to.equal(true);
      expect(check(model, n - 1, f, stop).holds).to.equal(false);
      expect(maxTolerableFaults(model, n, stop)).to.equal(f);
      expect(maxTolerableFaults(model, n - 1, stop)).to.equal(f - 1);
    });
  }

  it('holds for a single node when f = 0', () => {
    for (const model of PLAIN_MODELS) {
      for (const stop of STOPS) expect(check(model, 1, 0, stop).holds).to.equal(true);
    }
  });

  it('ensures that a value survives trimming, even in the estimation round of "stop: local"', () => {
    for (const model of PLAIN_MODELS) {
      for (let n = 1; n <= 30; n++) {
        const f = maxTolerableFaults(model, n, 'local');
        const setting = { model, rule: 'mean', n, f } as const;
        // In sync-crash, a node may receive as few as n - f values.
        const fewest = model === 'sync-crash' ? n - f : quorumOf(setting);
        expect(fewest - 2 * trimOf(setting, true), `${model} ${n}`).to.be.at.least(1);
      }
    }
  });

  it('has a description that gives the inequality, the model, n, and the largest allowed f', () => {
    const table = [
      ['async-crash', 4, 2, 'rounds', 'n > 2f', 1],
      ['sync-crash', 3, 3, 'rounds', 'n > f', 2],
      ['async-crash', 7, 3, 'local', 'n > 3f', 2],
      ['sync-byzantine', 4, 1, 'rounds', 'n > 3f', 1],
      ['async-byzantine', 11, 1, 'rounds', 'n > 5f', 2],
      ['async-byzantine', 1, 1, 'rounds', 'n > 5f', 0],
    ] as const;
    for (const [model, n, f, stop, rule, most] of table) {
      const { condition } = check(model, n, f, stop);
      expectMentions(condition, rule, model, `${n}`, `${most}`);
      expect(textMentions(condition, 'local'), condition).to.equal(stop === 'local');
    }
  });
});
