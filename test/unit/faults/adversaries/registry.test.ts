import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { float, rational } from '../../../../pkg/algorithms/agreement/arithmetic.ts';
import { add, compare, fraction, toText } from '../../../../pkg/core/rational.ts';
import { STRATEGY_NAMES, SCHEDULER_NAMES } from '../../../../pkg/faults/adversaries/names.ts';
import {
  ADVERSARIES,
  BYZANTINE_STRATEGIES,
  SCHEDULERS,
} from '../../../../pkg/faults/adversaries/registry.ts';
import { ids } from '../../../support/fakes.ts';
import {
  createByzantineStrategy,
  n,
  forgedValueFor,
  value,
} from '../../../support/agreement/liars.ts';

describe('ADVERSARIES', () => {
  it('contains exactly the names that the configuration accepts, each with a one-line description', () => {
    expect(Object.keys(BYZANTINE_STRATEGIES)).to.deep.equal([...STRATEGY_NAMES]);
    expect(Object.keys(SCHEDULERS)).to.deep.equal([...SCHEDULER_NAMES]);
    const names = [...STRATEGY_NAMES, ...SCHEDULER_NAMES, 'crash-ladder'];
    expect(ADVERSARIES.map(([name]) => name)).to.deep.equal(names);
    for (const [, { doc }] of ADVERSARIES) expect(doc).to.match(/^\w.{10,100}$/);
  });
});

describe('the split-brain strategy', () => {
  it('sends the maximum to nodes in the upper half of the range, and the minimum to the rest', () => {
    const values = [0, 1, 4, 5, 6, 10];
    const claims = values.map((_, index) => forgedValueFor('split-brain', values, n(index + 1)));
    // 5 is the midpoint itself, and belongs to the upper half.
    expect(claims).to.deep.equal([0, 0, 0, 10, 10, 10]);
  });

  it("uses the configured sides, regardless of the nodes' values", () => {
    const values = [0, 1, 4, 10];
    const sides = { low: ids('n4'), high: ids('n1', 'n2') };
    const tongue = createByzantineStrategy('split-brain', { arithmetic: float, values, sides });
    const claims = values.map((_, index) => tongue.send(n(index + 1), value(0.25)));
    expect(claims).to.deep.equal([[value(10)], [value(10)], [value(0)], [value(0)]]);
  });

  it('compares fractions exactly when it assigns nodes to sides', async () => {
    const number = fc
      .tuple(fc.bigInt(-50n, 50n), fc.bigInt(1n, 9n))
      .map(([top, bottom]) => fraction(top, bottom));
    await fc.assert(
      fc.property(fc.array(number, { minLength: 1, maxLength: 8 }), (values) => {
        const sorted = values.toSorted(compare);
        const [min, max] = [sorted[0]!, sorted.at(-1)!];
        const tongue = createByzantineStrategy('split-brain', { arithmetic: rational, values });
        values.forEach((own, index) => {
          const upper = compare(add(own, own), add(min, max)) >= 0;
          const said = tongue.send(n(index + 1), value('1/4'));
          expect(said).to.deep.equal([value(toText(upper ? max : min))]);
        });
      }),
    );
  });

  it("sends its true value to nodes that it hasn't heard from", () => {
    expect(forgedValueFor('split-brain', [], n(1))).to.equal(0.25);
    expect(forgedValueFor('split-brain', [1, 2], n(7))).to.equal(0.25);
  });
});

describe('a Byzantine node that forges its value', () => {
  it('sends a large constant in both float and rational arithmetic (extreme)', () => {
    expect(forgedValueFor('extreme', [0, 1], n(1))).to.equal(1e9);
    const exact = createByzantineStrategy('extreme', { arithmetic: rational, values: [] });
    expect(exact.send(n(1), value('1/3'))).to.deep.equal([value('1000000000')]);
  });

  it('sends the maximum in even rounds and the minimum in odd rounds (oscillating)', () => {
    const tongue = createByzantineStrategy('oscillating', { arithmetic: float, values: [3, 1, 2] });
    const claims = [0, 1, 2].map((round) => tongue.send(n(2), value(0.25, round)));
    expect(claims).to.deep.equal([[value(3, 0)], [value(1, 1)], [value(3, 2)]]);
  });

  it("sends every receiver the maximum (mimic), or echoes each receiver's value back to it (equivocate)", () => {
    const to = [1, 2, 3].map(n);
    expect(to.map((id) => forgedValueFor('mimic', [3, 1, 2], id))).to.deep.equal([3, 3, 3]);
    expect(to.map((id) => forgedValueFor('equivocate', [3, 1, 2], id))).to.deep.equal([3, 1, 2]);
  });

  it('sends seeded random values from the honest range, extended by its width on each side (random)', () => {
    expect(forgedValueFor('random', [0, 1], n(1), 4)).to.equal(
      forgedValueFor('random', [0, 1], n(2), 4),
    );
    expect(forgedValueFor('random', [0, 1], n(1), 4)).to.not.equal(
      forgedValueFor('random', [0, 1], n(1), 5),
    );
    const tongue = createByzantineStrategy('random', { arithmetic: float, values: [2, 3, 5] });
    const claims = Array.from({ length: 2000 }, () => tongue.send(n(1), value(2)))
      .flat()
      .map((said) => ('value' in said ? Number(said.value) : Number.NaN));
    expect(new Set(claims).size).to.equal(2000);
    // The values are uniform over [-1, 8), so the smallest and largest should be within 0.1 of those bounds. The chance
    // that all 2000 samples miss a given bound by more is (1 - 0.1/9)^2000 = 2e-10.
    expect(Math.min(...claims)).to.be.within(-1, -0.9);
    expect(Math.max(...claims)).to.be.within(7.9, 8);
  });

  it("stays within 1 of the honest values if they're all equal, or of its own value if it knows none (random)", () => {
    for (const values of [[4, 4], []]) {
      const centre = values[0] ?? 0.25;
      for (let seed = 0; seed < 200; seed++) {
        expect(forgedValueFor('random', values, n(1), seed)).to.be.within(centre - 1, centre + 1);
      }
    }
  });

  it('always sends a finite number, even when the honest values are huge (random)', async () => {
    const number = fc.double({ noNaN: true, noDefaultInfinity: true });
    await fc.assert(
      fc.property(fc.array(number, { maxLength: 5 }), fc.nat(), (values, seed) =>
        Number.isFinite(forgedValueFor('random', values, n(1), seed)),
      ),
      { examples: [[[-1.7e308, 1.7e308], 1]] },
    );
  });

  it("sends each side the most extreme value that's still close to n - 2f honest values (fringe)", () => {
    // "Close" means no farther away than the width of the honest range. With one Byzantine node and four honest nodes,
    // the forged value must be close to three honest values.
    const values = [0, 0, 0.5, 2];
    expect([1, 3, 4].map((id) => forgedValueFor('fringe', values, n(id)))).to.deep.equal([
      -1.5, -1.5, 2,
    ]);
    const exact = createByzantineStrategy('fringe', {
      arithmetic: rational,
      values: ['0', '0', '1/3', '1'].map((text) => rational.parse(text)!),
    });
    expect(exact.send(n(1), value('1/7'))).to.deep.equal([value('-2/3')]);
    expect(exact.send(n(4), value('1/7'))).to.deep.equal([value('1')]);
  });

  it('sends an honest value if the forged one would overflow, or its own if it knows no others (fringe)', () => {
    const far = [-1.7e308, 1.7e308, 1.7e308];
    expect(forgedValueFor('fringe', far, n(2))).to.equal(1.7e308);
    expect(forgedValueFor('fringe', [], n(1))).to.equal(0.25);
  });

  it('sends opposite extremes to the two sides, and the midpoint to other nodes (graph-cut)', () => {
    const sides = { low: ids('n1'), high: ids('n2') };
    const values = [5, 0, 10, 2];
    const inputs = { min: -1, max: 11 };
    const tongue = createByzantineStrategy('graph-cut', {
      arithmetic: float,
      values,
      sides,
      inputs,
    });
    const claims = [1, 2, 3].map((index) => tongue.send(n(index), value(1)));
    expect(claims).to.deep.equal([[value(-1)], [value(11)], [value(5)]]);
  });
});
