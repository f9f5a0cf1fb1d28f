import { expect } from 'chai';
import { describe, it } from 'mocha';
import { printEdn, printEdnLine } from '../../../../../pkg/maelstrom/workbench/report/edn.ts';
import type { BigJson } from '../../../../../pkg/maelstrom/json.ts';

describe('the EDN printer', () => {
  const lines: readonly (readonly [value: BigJson, text: string])[] = [
    [null, 'nil'],
    [{ 'valid?': true, lost: [1, 2] }, '{:valid? true, :lost (1 2)}'],
    [{ acceptable: [[1, 2]], range: [1, 2] }, '{:acceptable ([1 2]), :range [1 2]}'],
    [{ 'msgs-per-op': 2, 'msg-count': 2 }, '{:msgs-per-op 2.0, :msg-count 2}'],
    [{ 'valid?': 'unknown' }, '{:valid? :unknown}'],
    [{ type: 'ok', f: 'read', value: 'ok' }, '{:type :ok, :f :read, :value "ok"}'],
    [{ '0': 0, '1': 9, '0.5': 3 }, '{0 0, 0.5 3, 1 9}'],
    [{ duplicated: { 'n0-1': 2, '7': 2 } }, '{:duplicated {7 2, "n0-1" 2}}'],
    [{ 'a key': 'say "x"' }, String.raw`{"a key" "say \"x\""}`],
    [{ 'anomaly-types': ['G1a', 'G0'] }, '{:anomaly-types (:G1a :G0)}'],
  ];
  for (const [value, text] of lines) {
    it(`prints ${text}`, () => {
      expect(printEdnLine(value)).to.equal(text);
      expect(printEdn(value)).to.equal(text);
    });
  }

  it('prints one entry per line when a map is too wide', () => {
    const counts = { 'send-count': 99_026, 'recv-count': 99_026, 'msg-count': 99_026 };
    const text = printEdn({
      net: { all: { ...counts, 'msgs-per-op': 55.789295 }, 'valid?': true },
      'valid?': true,
    });
    expect(text.split('\n')).to.deep.equal([
      '{:net {:all {:send-count 99026,',
      '             :recv-count 99026,',
      '             :msg-count 99026,',
      '             :msgs-per-op 55.789295},',
      '       :valid? true},',
      ' :valid? true}',
    ]);
  });

  it('prints a long list one item per line in "lines" mode and wraps it in "filled" mode', () => {
    const lost = Array.from({ length: 60 }, (_, i) => i);
    const single = printEdn({ lost }, 'lines').split('\n');
    expect(single).to.deep.equal([
      '{:lost (0',
      ...lost.slice(1, -1).map((i) => `        ${i}`),
      '        59)}',
    ]);
    const filled = printEdn({ lost }, 'filled').split('\n');
    expect(filled).to.have.length(3);
    expect(filled[0]?.length).to.be.within(65, 70);
    expect(filled.at(-1)).to.match(/^ {8}\d+ .* 58 59\)\}$/);
  });
});
