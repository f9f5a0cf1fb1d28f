/** Compares the expected convergence of averaging on graphs with reference values computed by other programs. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../../../pkg/core/random.ts';
import type { AveragingProtocol } from '../../../../../pkg/algorithms/gossip/plan.ts';
import { expectedShares } from '../../../../../pkg/algorithms/gossip/theory/averaging-on-graph.ts';
import { expectedVarianceFactor } from '../../../../../pkg/algorithms/gossip/theory/averaging.ts';
import { buildTopology } from '../../../../../pkg/algorithms/topology/build.ts';
import type { TopologySpec } from '../../../../../pkg/algorithms/topology/spec.ts';
import { quickOrLong } from '../../../../support/effort.ts';

const shares = (
  protocol: AveragingProtocol,
  spec: TopologySpec,
  n: number,
  seed = 1,
): readonly number[] =>
  expectedShares({
    protocol,
    graph: buildTopology(spec, n),
    cycles: 30,
    random: Random.fromSeed(seed),
  });

/**
 * Each row has a protocol, a topology, a node count, and the fractions of the initial sum of squares that remain after
 * 10 and 30 cycles.
 */
const KNOWN: readonly (readonly [AveragingProtocol, TopologySpec, number, number, number])[] = [
  ['push-sum', { kind: 'complete' }, 100, 1.9e-4, 6.89e-12],
  ['push-sum', { kind: 'line' }, 100, 0.1683, 0.0957],
  ['push-sum', { kind: 'grid' }, 100, 0.0548, 0.0147],
  ['push-sum', { kind: 'grid-3d' }, 125, 0.0251, 0.00198],
  ['pairwise', { kind: 'line' }, 30, 0.08065, 0.03703],
  ['pairwise', { kind: 'ring' }, 30, 0.06372, 0.01989],
  ['pairwise', { kind: 'grid' }, 100, 0.02258, 0.004907],
];

describe('expectedShares', () => {
  for (const [protocol, spec, n, ten, thirty] of KNOWN) {
    it(`matches the reference values for ${protocol} on a ${n}-node ${spec.kind} graph across seeds @slow`, () => {
      for (const seed of [1, 2, 3]) {
        const found = shares(protocol, spec, n, seed);
        // Allow a wider tolerance for `pairwise`. Its nodes act at random times instead of taking turns, so its results
        // vary more.
        const most = protocol === 'pairwise' ? 0.25 : 0.1;
        expect(Math.abs((found[10] ?? 0) / ten - 1)).to.be.below(most);
        expect(Math.abs((found[30] ?? 0) / thirty - 1)).to.be.below(2 * most);
      }
    });
  }

  it('predicts that variance shrinks by the known factor per cycle on a complete graph @slow', () => {
    for (const protocol of ['push-sum', 'push-pull'] as const) {
      const found = shares(protocol, { kind: 'complete' }, quickOrLong(80, 150));
      const factor = ((found[20] ?? 0) / (found[5] ?? 1)) ** (1 / 15);
      expect(factor).to.be.closeTo(expectedVarianceFactor(protocol), 0.01);
    }
  });

  it('predicts slower convergence on a line topology when inputs increase along it than when they alternate', () => {
    const graph = buildTopology({ kind: 'line' }, 20);
    const after = (inputs: readonly number[]): number =>
      expectedShares({
        protocol: 'push-sum',
        graph,
        inputs,
        cycles: 20,
        random: Random.fromSeed(1),
      })[20] ?? 0;
    const slope = after(graph.map((_, i) => i));
    const waves = after(graph.map((_, i) => i % 2));
    expect(slope).to.be.above(20 * waves);
  });

  it('stops early when computing every cycle would take too long @slow', () => {
    const graph = buildTopology({ kind: 'line' }, 1000);
    const found = expectedShares({
      protocol: 'push-sum',
      graph,
      cycles: 1e6,
      random: Random.fromSeed(1),
    });
    expect(found.length).to.be.within(20, 200);
  });
});
