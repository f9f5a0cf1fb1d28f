import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { Random } from '../../../../pkg/core/random.ts';
import { buildTopology, topologyProblem } from '../../../../pkg/algorithms/topology/build.ts';
import {
  inNeighbours,
  diameter,
  leastInDegree,
} from '../../../../pkg/algorithms/topology/graph.ts';
import type { TopologySpec } from '../../../../pkg/algorithms/topology/spec.ts';
import { expectMentions, type Mention } from '../../../support/facts.ts';

/** Each row has a topology, its node count, and the expected directed edge count, minimum in-degree, and diameter. */
const KNOWN: readonly (readonly [TopologySpec, number, number, number, number])[] = [
  [{ kind: 'complete' }, 5, 20, 4, 1],
  [{ kind: 'line' }, 5, 8, 1, 4],
  [{ kind: 'ring' }, 6, 12, 2, 3],
  [{ kind: 'star' }, 6, 10, 1, 2],
  [{ kind: 'wheel' }, 6, 20, 3, 2],
  [{ kind: 'grid' }, 9, 24, 2, 4],
  [{ kind: 'grid-3d' }, 27, 108, 3, 6],
  [{ kind: 'grid-3d' }, 10, 26, 1, 5],
  [{ kind: 'torus-3d' }, 27, 162, 6, 3],
  [{ kind: 'honeycomb' }, 16, 36, 1, 7],
  [{ kind: 'imperfect-grid', seed: 1 }, 4, 12, 3, 1],
  [{ kind: 'torus', columns: 4 }, 12, 48, 4, 3],
  [{ kind: 'torus', columns: 2 }, 4, 8, 2, 2],
  [{ kind: 'tree', k: 3 }, 13, 24, 1, 4],
  [{ kind: 'hypercube' }, 16, 64, 4, 4],
  [{ kind: 'chord', offsets: [1, 2, 3, 4, 5] }, 7, 35, 5, 2],
  [{ kind: 'chord', offsets: [2] }, 6, 6, 1, Infinity],
  [{ kind: 'core', size: 3 }, 7, 30, 3, 2],
  [{ kind: 'two-cliques' }, 8, 32, 4, 2],
  [{ kind: 'barbell', clique: 3 }, 8, 18, 2, 5],
  [{ kind: 'barbell', clique: 3 }, 6, 14, 2, 3],
  [{ kind: 'erdos-renyi', probability: 1, seed: 1 }, 5, 20, 4, 1],
  [{ kind: 'geometric', radius: 1.5, seed: 1 }, 5, 20, 4, 1],
  [{ kind: 'preferential-attachment', m: 5, seed: 1 }, 6, 10, 1, 2],
  [{ kind: 'small-world', degree: 2, rewire: 0, seed: 1 }, 6, 12, 2, 3],
  [{ kind: 'edges', edges: [[0, 1], [1, 2], [2, 0]] }, 3, 3, 1, 2], // prettier-ignore
];

describe('the topology builder', () => {
  for (const [spec, n, edges, degree, width] of KNOWN) {
    it(`produces the expected edge count, minimum in-degree, and diameter for ${JSON.stringify(spec)} on ${n} nodes`, () => {
      const graph = buildTopology(spec, n);
      expect(topologyProblem(spec, n)).to.equal(undefined);
      expect(graph).to.have.length(n);
      expect(graph.flat()).to.have.length(edges);
      expect(leastInDegree(graph)).to.equal(degree);
      expect(diameter(graph)).to.equal(width);
    });
  }

  it("rejects a node count that doesn't fit the topology, and explains the requirement", () => {
    const refused: readonly (readonly [TopologySpec, number, ...Mention[]])[] = [
      [{ kind: 'ring' }, 2, 3],
      [{ kind: 'two-cliques' }, 7],
      [{ kind: 'hypercube' }, 6],
      [{ kind: 'torus-3d' }, 30, 27],
      [{ kind: 'torus', columns: 5 }, 12, 'columns', 5],
      [{ kind: 'chord', offsets: [9] }, 7, 'offsets'],
      [{ kind: 'core', size: 9 }, 7, 'size', 9],
      [{ kind: 'barbell', clique: 4 }, 7, 4],
      [{ kind: 'random-regular', degree: 3, seed: 1 }, 7, 'degree', 3],
      [{ kind: 'random-regular', degree: 8, seed: 1 }, 7, 'degree'],
      [{ kind: 'small-world', degree: 3, rewire: 0, seed: 1 }, 7, 'degree'],
      [{ kind: 'edges', edges: [[0, 7]] }, 7],
      [{ kind: 'two-cliques' }, 1_000_000, '10,000,000 edges'],
      [{ kind: 'erdos-renyi', probability: 0.1, seed: 1 }, 1_000_000, '10,000,000 edges'],
    ];
    for (const [spec, n, ...facts] of refused) {
      expectMentions(topologyProblem(spec, n) ?? '', spec.kind, n, ...facts);
    }
  });

  it('builds random graphs that are undirected, simple, and reproducible from the seed', async () => {
    const sizes = fc.record({
      n: fc.integer({ min: 4, max: 14 }),
      degree: fc.integer({ min: 1, max: 6 }),
      seed: fc.nat(),
    });
    await fc.assert(
      fc.property(sizes, ({ n, degree, seed }) => {
        const specs: readonly TopologySpec[] = [
          { kind: 'random-regular', degree, seed },
          { kind: 'small-world', degree, rewire: 0.5, seed },
          { kind: 'erdos-renyi', probability: 0.5, seed },
          { kind: 'geometric', radius: 0.4, seed },
          { kind: 'imperfect-grid', seed },
          { kind: 'imperfect-honeycomb', seed },
        ];
        for (const spec of specs.filter((some) => topologyProblem(some, n) === undefined)) {
          const graph = buildTopology(spec, n);
          expect(graph).to.deep.equal(buildTopology(spec, n));
          expect(graph).to.deep.equal(inNeighbours(graph));
          for (const [i, neighbours] of graph.entries()) {
            expect(neighbours).not.to.include(i);
            expect(new Set(neighbours).size).to.equal(neighbours.length);
            if (spec.kind === 'random-regular') expect(neighbours).to.have.length(degree);
          }
          if (spec.kind === 'small-world') expect(graph.flat()).to.have.length(n * degree);
        }
      }),
      { numRuns: 40 },
    );
  });

  it('gives each node of an imperfect grid one extra edge, skipping one node if the node count is odd', () => {
    for (const n of [64, 125]) {
      const plain = buildTopology({ kind: 'grid-3d' }, n);
      const imperfect = buildTopology({ kind: 'imperfect-grid-3d', seed: n }, n);
      const more = imperfect.map((near, i) => near.length - (plain[i]?.length ?? 0));
      expect(more.filter((edges) => edges === 1)).to.have.length(n - (n % 2));
      expect(more.filter((edges) => edges === 0)).to.have.length(n % 2);
    }
  });

  it("connects two nodes of a geometric graph exactly when they're within the radius of each other", () => {
    for (const radius of [0.03, 0.2, 0.9]) {
      const n = 300;
      const near = buildTopology({ kind: 'geometric', radius, seed: 5 }, n);
      // The node positions are the first numbers in the random stream, so regenerate them and build the expected graph
      // by checking every pair.
      const random = Random.fromSeed(5).fork('topology:geometric');
      const places = near.map(() => [random.float(), random.float()] as const);
      const found = places.map(([x, y], i) =>
        places.flatMap(([u, v], j) => (i !== j && Math.hypot(x - u, y - v) <= radius ? [j] : [])),
      );
      expect(near).to.deep.equal(found);
    }
  });

  it('produces close to the expected number of edges in a large Erdős–Rényi graph', () => {
    const [n, probability] = [20_000, 4e-4];
    const edges = buildTopology({ kind: 'erdos-renyi', probability, seed: 3 }, n).flat().length / 2;
    const expected = (probability * n * (n - 1)) / 2;
    // Allow five standard deviations.
    expect(Math.abs(edges - expected)).to.be.below(5 * Math.sqrt(expected));
  });

  it('builds different random regular graphs from different seeds', () => {
    const drawn = Array.from({ length: 20 }, (_, seed) =>
      JSON.stringify(buildTopology({ kind: 'random-regular', degree: 3, seed }, 10)),
    );
    expect(new Set(drawn).size).to.be.above(15);
  });
});

describe('preferential attachment', () => {
  it('has the degrees that NetworkX gives', () => {
    // Means over 3,000 graphs from barabasi_albert_graph(100, 2) in NetworkX 3.6: the first node's degree, the highest
    // degree, and the number of nodes with two neighbors.
    const expected = [19.3, 25.0, 48.8];
    const samples = Array.from({ length: 300 }, (_, seed) => {
      const degrees = buildTopology({ kind: 'preferential-attachment', m: 2, seed }, 100).map(
        ({ length }) => length,
      );
      return [degrees[0]!, Math.max(...degrees), degrees.filter((degree) => degree === 2).length];
    });
    for (const [i, mean] of expected.entries())
      expect(samples.reduce((sum, sample) => sum + sample[i]!, 0) / 300).to.be.closeTo(mean, 1.2);
  });
});
