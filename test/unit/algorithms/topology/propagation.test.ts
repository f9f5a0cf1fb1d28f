import { expect } from 'chai';
import { describe, it } from 'mocha';
import { buildTopology } from '../../../../pkg/algorithms/topology/build.ts';
import { DECIDABLE_NODES_MAX, iabcCut } from '../../../../pkg/algorithms/topology/conditions.ts';
import type { Graph } from '../../../../pkg/algorithms/topology/graph.ts';
import { propagationRounds } from '../../../../pkg/algorithms/topology/propagation.ts';
import type { TopologySpec } from '../../../../pkg/algorithms/topology/spec.ts';
import { bruteForcePropagationRounds } from '../../../support/agreement/brute-force-graphs.ts';

/** Builds a directed ring. */
function oneWay(n: number): Graph {
  return buildTopology({ kind: 'chord', offsets: [1] }, n);
}

describe('propagationRounds', () => {
  it('returns 1 for a complete graph of any size', () => {
    for (const [n, f] of [
      [4, 1],
      [7, 2],
      [40, 13],
    ] as const) {
      // prettier-ignore
      expect(propagationRounds(buildTopology({ kind: 'complete' }, n), f)).to.equal(1);
    }
  });

  it('returns floor(n / 2) for a directed ring without faults', () => {
    expect(propagationRounds(oneWay(8), 0)).to.equal(4);
    expect(propagationRounds(oneWay(9), 0)).to.equal(4);
  });

  it('matches a brute-force search over all partitions @slow', () => {
    let compared = 0;
    for (let seed = 1; seed <= 20; seed++) {
      const spec: TopologySpec = { kind: 'erdos-renyi', probability: 0.75, seed };
      for (const [n, f] of [
        [5, 0],
        [6, 1],
        [7, 1],
        [7, 2],
      ] as const) {
        // prettier-ignore
        const graph = buildTopology(spec, n);
        if (iabcCut(graph, f, f + 1) !== undefined) continue;
        compared += 1;
        expect(propagationRounds(graph, f), `${n} ${f} ${seed}`).to.equal(
          bruteForcePropagationRounds(graph, f),
        );
      }
    }
    expect(compared).to.be.above(20);
  });

  it('falls back to the bound n - f - 1 when the graph is too large to search', () => {
    const n = DECIDABLE_NODES_MAX + 1;
    expect(propagationRounds(buildTopology({ kind: 'ring' }, n), 0)).to.equal(n - 1);
  });
});
