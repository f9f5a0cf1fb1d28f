import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis } from '../../../../pkg/core/ids.ts';
import {
  adoptionQuorum,
  asAgreeSettings,
  releaseQuorum,
} from '../../../../pkg/services/agreement/settings.ts';

describe('releaseQuorum', () => {
  it('exceeds adoptionQuorum() by at least f, so a late member can decide even if Byzantine members stay silent', () => {
    for (const f of [1, 2, 3]) {
      const settings = asAgreeSettings({ f, epsilon: 1, tolerate: 'lies' }, 5 * f + 1, millis(1));
      expect(releaseQuorum(settings) - f).to.be.at.least(adoptionQuorum(settings));
    }
  });
});
