import { expect } from 'chai';
import { describe, it } from 'mocha';
import { fromText } from '../../../pkg/core/rational.ts';
import { interval, names } from '../../../pkg/core/wording.ts';
import { expectMentions, textMentions } from '../../support/facts.ts';
import { idsOf } from '../../support/agreement/plans.ts';

const told = (count: number): readonly string[] =>
  idsOf(count).filter((id) => textMentions(names(idsOf(count)), id));

describe('names()', () => {
  it('lists up to 16 nodes in full, and shortens a long list to five nodes and a count', () => {
    for (const count of [1, 2, 3, 16]) expect(told(count)).to.deep.equal(idsOf(count));
    expect(told(1000)).to.deep.equal(idsOf(5));
    expectMentions(names(idsOf(1000)), 995);
  });

  it('returns a placeholder for an empty list', () => {
    expect(names([])).to.match(/\w/);
  });
});

describe('interval()', () => {
  it('prints enough digits to distinguish its endpoints', () => {
    const [low, high] = ['1700000000101/1000', '1700000000133/1000'].map(fromText);
    if (low === undefined || high === undefined) throw new Error('no numbers');
    expectMentions(interval({ low, high }), '1700000000.101', '1700000000.133');
  });

  it('prints enough digits to show that a value is outside', () => {
    const range = { low: fromText('0.1')!, high: fromText('0.96880604321987')! };
    expect(interval(range, fromText('0.96880605'))).to.equal('[0.1, 0.9688060432]');
    const third = { low: fromText('0.1')!, high: fromText('1000000000000/3000000000001')! };
    const above = fromText('1000000000000000000000001/3000000000001000000000000');
    expect(interval(third, above)).to.include('/3000000000001]');
  });
});
