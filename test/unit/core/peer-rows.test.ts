import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { PeerRows, ROW, rowOf } from '../../../pkg/core/peer-rows.ts';

describe('PeerRows', () => {
  it("keeps each peer's numbers as it grows, and finds no row for other peers", async () => {
    const contacts = fc.array(fc.nat(), { maxLength: 400, size: 'max' });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 300 }), contacts, (peers, drawn) => {
        const [table, expected] = [new PeerRows(), Array.from({ length: peers + 1 }, () => 0)];
        for (const peer of drawn.map((number) => number % peers)) {
          const at = table.open(peer, peers) + 3;
          table.cells[at]! += 1;
          expected[peer]! += 1;
        }
        const found = expected.map((_, peer) => table.cells[rowOf(table.cells, peer) + 3]);
        expect(found).to.deep.equal(expected);
      }),
    );
  });

  it('takes space in proportion to the peers that were contacted', () => {
    const table = new PeerRows();
    for (let peer = 0; peer < 100_000; peer += 2500) table.open(peer, 100_000);
    expect(table.cells.length).to.be.at.most(ROW * 128);
  });
});
