import { expect } from 'chai';
import { describe, it } from 'mocha';
import { RequestTable } from '../../../pkg/core/request-table.ts';

describe('a request table', () => {
  it("returns a request only on the first call to take(), and doesn't reuse its ID", () => {
    const table = new RequestTable<string>();
    table.open(table.nextId(), 'a');
    expect([table.get(1), table.size]).to.deep.equal(['a', 1]);
    expect([table.take(1), table.take(1), table.size]).to.deep.equal(['a', undefined, 0]);
    expect(table.nextId()).to.equal(2);
  });

  it("lists requests oldest first, even when they're removed during iteration", () => {
    const table = new RequestTable<string>();
    for (const request of ['a', 'b', 'c']) table.open(table.nextId(), request);
    table.take(2);
    expect([...table.values()]).to.deep.equal(['a', 'c']);
    expect(Array.from(table.entries(), ([id]) => table.take(id))).to.deep.equal(['a', 'c']);
  });
});
