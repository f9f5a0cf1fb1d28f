import { expect } from 'chai';
import { describe, it } from 'mocha';
import { fittedTable } from '../../../../pkg/cli/view/table.ts';

describe('fittedTable', () => {
  const head = ['n', 'passed', 'rounds', 'messages'];
  const rows = [
    ['7', '20 of 20 [84, 100] %', '4.85 [4.51, 5.19]', '203 [189, 218]'],
    ['100', '19 of 20 [76, 99] %', '2.10 [1.96, 2.24]', '20790 [19400, 22180]'],
  ];

  for (const columns of [200, 60, 40, 24]) {
    it(`fits in ${columns} columns without truncating any number`, () => {
      const text = fittedTable(head, rows, 1, columns);
      expect(Math.max(...text.split('\n').map((line) => line.length))).to.be.below(columns);
      for (const word of rows.flat().flatMap((cell) => cell.split(' ')))
        expect(text).to.include(word);
    });
  }

  it('repeats the key column in each part of a split table', () => {
    expect(fittedTable(head, rows, 1, 40).match(/│ 100 │/g)).to.have.length(3);
  });
});
