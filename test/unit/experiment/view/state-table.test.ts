import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Json } from '../../../../pkg/core/json.ts';
import { statesFigures } from '../../../../pkg/experiment/view/state-table.ts';

function rowsOf(...states: readonly Json[]) {
  const named = states.map((state, i) => [`n${i + 1}`, state] as const);
  return statesFigures('States', named, JSON.stringify)[0]?.rows;
}

const logOf = (...terms: readonly number[]) => terms.map((term) => ({ term, command: 'write' }));

describe('the node state table', () => {
  it('shows short values in full', () => {
    expect(rowsOf({ votes: [1, 2] }, { votes: [1, 3] })).to.deep.equal([
      ['votes', '[1,2]', '[1,3]'],
    ]);
  });

  it("lists a long array's conflicting entries first, then the entries that some nodes are missing", () => {
    const rows = rowsOf(
      { log: logOf(1, 1, 1, 2) },
      { log: logOf(1, 1, 1, 3) },
      { log: logOf(1, 1) },
    );
    expect(rows?.[0]).to.deep.equal([
      'log[3]',
      ...logOf(2, 3).map((entry) => JSON.stringify(entry)),
      '',
    ]);
    expect(rows?.map(([path]) => path)).to.deep.equal(['log[3]', 'log[2]', 'log (2 more)']);
  });

  it("doesn't treat the order of keys as a difference", () => {
    const [a, b] = [logOf(1, 1), logOf(2, 2)];
    const rows = rowsOf({ all: { same: { a, b }, x: 1 } }, { all: { same: { b, a }, x: 2 } });
    expect(rows).to.deep.equal([
      ['all.x', '1', '2'],
      ['all (1 more)', '…', '…'],
    ]);
  });

  it('shows unrounded values when rounding would make them look equal', () => {
    const states = [
      ['n1', { x: 1.2 }],
      ['n2', { x: 1.4 }],
    ] as const;
    const [table] = statesFigures('States', states, (value) => Number(value).toFixed(0));
    expect(table?.rows).to.deep.equal([['x', '1.2', '1.4']]);
  });

  it('shows the last entry, and the number of omitted ones, when there are too many to list', () => {
    const rows = rowsOf({ log: logOf(1, 1, 1, 1, 1, 1, 1) }, { log: logOf(2, 2, 2, 2, 2, 2, 2) });
    expect(rows?.slice(-2).map(([path]) => path)).to.deep.equal(['log[6]', 'log (1 more)']);
  });
});
