/** Tests each model's default averaging rule. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { simulated } from '../../support/experiments/simulated-kind.ts';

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
