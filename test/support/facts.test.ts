/** Many tests rely on `textMentions()` to check messages, so make sure that it rejects text that doesn't match. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { textMentions } from './facts.ts';

const SENTENCE = 'n12 noticed after 2.6 s that n3 had stopped (agreement.f = 4, 19 % of 1,000)';

describe('textMentions()', () => {
  it('matches names as whole words, and numbers in any unit', () => {
    for (const fact of ['n12', 'n3', 'agreement.f', 2600, 2.6, 4, 0.19, 1000]) {
      expect(textMentions(SENTENCE, fact), String(fact)).to.equal(true);
    }
  });

  it("doesn't match partial names or different numbers", () => {
    for (const fact of ['n1', 'agreement.fan', 'n', 12, 3, 26, 2620, 0.2, 100]) {
      expect(textMentions(SENTENCE, fact), String(fact)).to.equal(false);
    }
  });
});
