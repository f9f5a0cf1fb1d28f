import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { float, rational } from '../../../../pkg/algorithms/agreement/arithmetic.ts';
import {
  NEIGHBOUR_RULES,
  applyNeighbourRule,
} from '../../../../pkg/algorithms/agreement/neighbour-rules.ts';
import {
  RULES,
  isAverage,
  type NeighbourRuleName,
} from '../../../../pkg/algorithms/agreement/plan.ts';
import { fraction, toText } from '../../../../pkg/core/rational.ts';

const next = (rule: NeighbourRuleName, f: number, own: number, others: readonly number[]): number =>
  applyNeighbourRule(float, { rule, f }, own, others);

describe('neighbor rules', () => {
  const table: readonly (readonly [NeighbourRuleName, number, number, number[], number])[] = [
    // W-MSR trims relative to the node's own value. Here it drops 9 from above and 0 from below.
    ['w-msr', 1, 4, [9, 8, 0, 4], (4 + 8 + 4) / 3],
    // Only one value is higher, so W-MSR drops it along with two of the three lower values.
    ['w-msr', 2, 5, [9, 1, 2, 3], (5 + 3) / 2],
    // No value is lower, so nothing is dropped on that side.
    ['w-msr', 1, 0, [3, 6, 9], (0 + 3 + 6) / 3],
    ['w-msr', 1, 7, [7, 7, 7], 7],
    ['w-msr', 0, 1, [2, 3], 2],
    ['w-msr', 3, 5, [9, 1], 5],
    // IABC drops the f lowest and f highest neighbor values, regardless of the node's own value.
    ['iabc', 1, 0, [3, 6, 9], (0 + 6) / 2],
    ['iabc', 2, 5, [9, 1, 2, 3, 8], (5 + 3) / 2],
    ['iabc', 0, 1, [2, 3], 2],
    ['iabc', 1, 5, [1, 2], 5],
    ['iabc', 2, 5, [1, 2, 9], 5],
    ['iabc', 1, 5, [], 5],
  ];
  for (const [rule, f, own, others, want] of table) {
    it(`change a node's value from ${own} to ${want} under ${rule} with f = ${f} and neighbor values [${others.join()}]`, () => {
      expect(next(rule, f, own, others)).to.equal(want);
    });
  }

  it('are exact with rational arithmetic', () => {
    const third = fraction(1n, 3n);
    const values = [third, fraction(1n), fraction(2n)];
    const value = applyNeighbourRule(rational, { rule: 'w-msr', f: 1 }, third, values);
    expect(toText(value)).to.equal('5/9');
  });

  it('are registered under their own names, each with a summary', () => {
    const names = RULES.filter((rule) => !isAverage(rule));
    expect(Object.keys(NEIGHBOUR_RULES).toSorted()).to.deep.equal(names.toSorted());
    for (const [name, rule] of Object.entries(NEIGHBOUR_RULES)) {
      expect(rule.name).to.equal(name);
      expect(rule.summary).not.to.equal('');
    }
  });

  it('stay within the honest range despite f Byzantine neighbors, and ignore arrival order', async () => {
    const value = fc.integer({ min: -5, max: 5 });
    const anything = fc.record({
      rule: fc.constantFrom<NeighbourRuleName>('w-msr', 'iabc'),
      own: value,
      honest: fc.array(value, { maxLength: 8 }),
      lies: fc.array(fc.constantFrom(-1e9, -1, 0, 1, 1e9), { maxLength: 3 }),
      more: fc.nat({ max: 2 }),
    });
    await fc.assert(
      fc.property(anything, ({ rule, own, honest, lies, more }) => {
        const others = [...honest, ...lies];
        const f = lies.length + more;
        const result = next(rule, f, own, others);
        expect(result).to.be.within(Math.min(own, ...honest), Math.max(own, ...honest));
        expect(next(rule, f, own, others.toReversed())).to.equal(result);
      }),
    );
  });
});
