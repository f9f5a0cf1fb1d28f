import { expect } from 'chai';
import { describe, it } from 'mocha';
import { layoutOf } from '../../../../pkg/algorithms/topology/layout.ts';

describe('layoutOf', () => {
  it('gives each node a distinct position in the unit square, for up to 200 nodes', () => {
    for (const kind of ['line', 'grid', 'grid-3d', 'honeycomb', 'star'] as const) {
      for (const n of [1, 2, 7, 27, 200]) {
        const layout = layoutOf({ kind }, n);
        expect(layout?.places).to.have.length(n);
        expect(layout?.gap).to.be.within(0.015, 1);
        for (const x of layout?.places.flat() ?? []) expect(x).to.be.closeTo(0.5, 0.500001);
      }
      expect(layoutOf({ kind }, 201)).to.equal(undefined);
    }
  });

  it('places neighbors next to each other in lines, grids, and honeycombs', () => {
    for (const kind of ['line', 'grid', 'honeycomb'] as const) {
      const { places, edges, gap } = layoutOf({ kind }, 23) ?? expect.fail();
      for (const edge of edges) {
        const [x = 0, y = 0, u = 0, v = 0] = edge.flatMap((end) => places[end] ?? []);
        expect(Math.hypot(x - u, y - v)).to.be.closeTo(gap, 1e-9);
      }
    }
  });

  it('lists each edge once, including one-way edges', () => {
    expect(layoutOf({ kind: 'grid-3d' }, 8)?.edges).to.have.length(12);
    expect(layoutOf({ kind: 'chord', offsets: [1] }, 5)?.edges).to.have.length(5);
  });
});
