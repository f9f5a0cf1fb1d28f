import { expect } from 'chai';
import { describe, it } from 'mocha';
import { formatValueLabel } from '../../../../pkg/lab/play/value-label.ts';

describe('formatValueLabel', () => {
  it('rounds to three significant digits', () => {
    expect([0.44321, 12, 1234.5].map((value) => formatValueLabel(value, 1000))).to.deep.equal([
      '0.443',
      '12',
      '1230',
    ]);
    expect(formatValueLabel(285_714_286, 1e9)).to.equal('286M');
  });

  it('shows the trailing digits when all values share their leading digits', () => {
    const [one, other] = [1_700_000_000.117, 1_700_000_000.12].map((value) =>
      formatValueLabel(value, 0.03),
    );
    expect(one).to.match(/117$/).and.to.have.length.at.most(6);
    expect(other).to.match(/120$/).and.to.have.length.at.most(6);
  });
});
