import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { StateGraph } from '../../../../pkg/sim/explore/traps.ts';

describe('StateGraph', () => {
  it('finds the cyclic strongly connected components that have no outgoing edges', async () => {
    // Generate outgoing edges for states 0 to 6. An edge can also lead to state 7, which represents an unexplored
    // state.
    const graphs = fc.array(fc.array(fc.nat(7), { maxLength: 2 }), { minLength: 7, maxLength: 7 });
    await fc.assert(
      fc.property(graphs, (edges) => {
        const reach = (from: number): readonly number[] => {
          const found = new Set(edges[from]);
          for (const state of found) for (const next of edges[state] ?? []) found.add(next);
          return [...found].toSorted((a, b) => a - b);
        };
        const expected = [...edges.keys()]
          .filter(
            (state) =>
              reach(state)[0] === state &&
              reach(state).every((other) => reach(other).includes(state)),
          )
          .map(reach);
        const graph = new StateGraph();
        for (const targets of edges) {
          for (const to of targets) graph.addEdge(to);
          graph.endState();
        }
        expect([...graph.traps()]).to.have.deep.members(expected);
      }),
      { numRuns: 500 },
    );
  });
});
