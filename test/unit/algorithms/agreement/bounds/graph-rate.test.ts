import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import {
  provenGraphRate,
  roundsAtRate,
} from '../../../../../pkg/algorithms/agreement/bounds/graph-rate.ts';
import { ONE, compare, fraction, mul, toText } from '../../../../../pkg/core/rational.ts';
import type { TopologySpec } from '../../../../../pkg/algorithms/topology/spec.ts';
import { topologyPlanFields } from '../../../../support/graphs.ts';
import { idsOf } from '../../../../support/agreement/plans.ts';

describe('the proven convergence rate on a graph', () => {
  const table: readonly (readonly [TopologySpec, number, number, number, string, string])[] = [
    // On a complete graph of 4 nodes with f = 1, IABC averages 2 values and W-MSR averages up to 4.
    [{ kind: 'complete' }, 4, 1, 1, '3/4', '7/8'],
    [{ kind: 'complete' }, 7, 2, 1, '5/6', '13/14'],
    [{ kind: 'chord', offsets: [1, 2, 3] }, 7, 1, 2, '7/8', '31/32'],
    [{ kind: 'ring' }, 7, 0, 2, '17/18', '17/18'],
  ];
  for (const [spec, n, f, rounds, iabc, wMsr] of table) {
    it(`is ${iabc} per ${rounds}-round block for IABC on ${JSON.stringify(spec)} with n = ${n} and f = ${f}`, () => {
      const plan = { ids: idsOf(n), f, ...topologyPlanFields(spec, n, f) };
      for (const [rule, want] of [
        ['iabc', iabc],
        ['w-msr', wMsr],
      ] as const) {
        // prettier-ignore
        const pace = provenGraphRate({ ...plan, rule });
        expect([pace?.rounds, pace && toText(pace.factor)]).to.deep.equal([rounds, want]);
      }
    });
  }

  it("is undefined if the graph can't tolerate f Byzantine nodes", () => {
    const plan = { ids: idsOf(8), f: 1, ...topologyPlanFields({ kind: 'two-cliques' }, 8) };
    expect(provenGraphRate({ ...plan, rule: 'iabc' })).to.equal(undefined);
  });

  it('gives the rounds needed to reach epsilon, rounded up to whole blocks, or undefined if over maxRounds @slow', async () => {
    const cases = fc.record({
      rounds: fc.integer({ min: 1, max: 4 }),
      factor: fc.constantFrom(fraction(1n, 2n), fraction(7n, 8n), fraction(99n, 100n)),
      epsilon: fc.constantFrom(fraction(1n), fraction(1n, 10n), fraction(1n, 1000n)),
      maxRounds: fc.integer({ min: 1, max: 800 }),
    });
    await fc.assert(
      fc.property(cases, ({ rounds, factor, epsilon, maxRounds }) => {
        let [blocks, apart] = [0, ONE];
        while (compare(apart, epsilon) > 0 && (blocks + 1) * rounds <= maxRounds) {
          apart = mul(apart, factor);
          blocks += 1;
        }
        const want = compare(apart, epsilon) > 0 ? undefined : blocks * rounds;
        expect(roundsAtRate({ rounds, factor }, ONE, epsilon, maxRounds)).to.equal(want);
      }),
      { numRuns: 50 },
    );
  });
});
