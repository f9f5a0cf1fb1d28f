import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { buildTopology } from '../../../../pkg/algorithms/topology/build.ts';
import { iabcCut } from '../../../../pkg/algorithms/topology/conditions.ts';
import { inNeighbours, type Graph } from '../../../../pkg/algorithms/topology/graph.ts';
import {
  cutAtAnySize,
  isRobustCirculant,
} from '../../../../pkg/algorithms/topology/conditions-any-size.ts';
import type { TopologySpec } from '../../../../pkg/algorithms/topology/spec.ts';

/** Generates directed graphs of any density on 1 to 9 nodes. Some nodes are hubs, with edges to and from all others. */
const anyGraph: fc.Arbitrary<Graph> = fc
  .record({
    n: fc.integer({ min: 1, max: 9 }),
    hubs: fc.integer({ min: 0, max: 5 }),
    tenths: fc.integer({ min: 1, max: 10 }),
    drawn: fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 81, maxLength: 81 }),
  })
  .map(({ n, hubs, tenths, drawn }) =>
    Array.from({ length: n }, (_, i) =>
      Array.from({ length: n }, (__, j) => j).filter(
        (j) => j !== i && (i < hubs || j < hubs || (drawn[9 * i + j] ?? 0) < tenths),
      ),
    ),
  );

describe('cutAtAnySize', () => {
  it('agrees with an exhaustive search for a cut whenever it gives a definite answer', async () => {
    const said = { none: 0, cut: 0, nothing: 0 };
    await fc.assert(
      fc.property(anyGraph, fc.integer({ min: 0, max: 2 }), (graph, f) => {
        const found = cutAtAnySize(graph, f);
        if (found === undefined) {
          said.nothing += 1;
          return;
        }
        const search = iabcCut(graph, f, f + 1);
        expect(found === 'none').to.equal(search === undefined);
        said[found === 'none' ? 'none' : 'cut'] += 1;
        if (found === 'none') return;
        const { left, right, faulty } = found;
        expect(faulty).to.have.length(f);
        expect(new Set([...left, ...right, ...faulty]).size).to.equal(
          left.length + right.length + faulty.length,
        );
        const heardBy = inNeighbours(graph);
        for (const group of [left, right]) {
          expect(group).not.to.deep.equal([]);
          for (const i of group) {
            const outside = (heardBy[i] ?? []).filter(
              (j) => !group.includes(j) && !faulty.includes(j),
            );
            expect(outside.length).to.be.at.most(f);
          }
        }
      }),
      { numRuns: 3000, seed: 1 },
    );
    expect(Math.min(said.none, said.cut, said.nothing)).to.be.above(100);
  });

  const large: readonly (readonly [spec: TopologySpec, f: number, want: string])[] = [
    [{ kind: 'ring' }, 0, 'none'],
    [{ kind: 'ring' }, 1, 'cut'],
    [{ kind: 'complete' }, 66, 'none'],
    [{ kind: 'core', size: 5 }, 2, 'none'],
    [{ kind: 'core', size: 4 }, 2, 'cut'],
    [{ kind: 'random-regular', degree: 104, seed: 1 }, 3, 'none'],
    [{ kind: 'torus', columns: 20 }, 1, 'unknown'],
    [{ kind: 'edges', edges: [[0, 1]] }, 0, 'cut'],
  ];
  for (const [spec, f, want] of large) {
    it(`reports "${want}" for the ${spec.kind} topology with 200 nodes and f = ${f}`, () => {
      const found = cutAtAnySize(buildTopology(spec, 200), f);
      expect(typeof found === 'object' ? 'cut' : (found ?? 'unknown')).to.equal(want);
    });
  }
});

/**
 * Checks by brute force that the graph tolerates up to f Byzantine in-neighbors per honest node. It doesn't if some
 * placement of Byzantine nodes leaves two disjoint sets of honest nodes in which every node has at most f honest
 * in-neighbors outside its own set.
 */
function toleratesLocalLiars(graph: Graph, f: number): boolean {
  const heardBy = inNeighbours(graph);
  const all = 2 ** graph.length - 1;
  const hearFewOf = (listeners: number, senders: number): boolean =>
    heardBy.every(
      (from, i) =>
        (listeners & (1 << i)) === 0 || from.filter((j) => senders & (1 << j)).length <= f,
    );
  for (let liars = 0; liars < all; liars++) {
    const honest = all & ~liars;
    if (!hearFewOf(honest, liars)) continue;
    const stubborn: number[] = [];
    for (let set = honest; set > 0; set = (set - 1) & honest)
      if (hearFewOf(set, honest & ~set)) stubborn.push(set);
    if (stubborn.some((a) => stubborn.some((b) => (a & b) === 0))) return false;
  }
  return true;
}

describe('isRobustCirculant', () => {
  it('accepts only graphs that tolerate f Byzantine nodes in each neighborhood', () => {
    const seen = { accepted: 0, weak: 0 };
    for (let n = 2; n <= 12; n++) {
      for (let reach = 1; reach < n; reach++) {
        const graph = Array.from({ length: n }, (_, i) =>
          Array.from({ length: reach }, (__, k) => (i + k + 1) % n),
        );
        for (const f of [0, 1, 2]) {
          const [isAccepted, isTolerant] = [
            isRobustCirculant(graph, f),
            toleratesLocalLiars(graph, f),
          ];
          expect(isAccepted && !isTolerant, `n ${n}, reach ${reach}, f ${f}`).to.equal(false);
          seen.accepted += Number(isAccepted && f > 0);
          seen.weak += Number(!isTolerant);
        }
      }
    }
    expect(Math.min(seen.accepted, seen.weak)).to.be.above(30);
  });
});
