import { expect } from 'chai';
import { describe, it } from 'mocha';
import { provenFactor } from '../../../../../pkg/algorithms/agreement/bounds/contraction.ts';
import { crashRoundFactor } from '../../../../../pkg/algorithms/agreement/models/factors.ts';
import { AVERAGES } from '../../../../../pkg/algorithms/agreement/plan.ts';
import { PLAIN_MODELS } from '../../../../support/experiments/settings.ts';
import type { Model, RuleName } from '../../../../../pkg/algorithms/agreement/plan.ts';
import { ONE, compare, toText } from '../../../../../pkg/core/rational.ts';

const factor = (model: Model, rule: RuleName, n: number, f: number): string | undefined => {
  const proven = provenFactor({ model, rule, n, f });
  return proven === undefined ? undefined : toText(proven);
};

const crashFactor = (rule: RuleName, f: number, alive: number, crashing: number): string =>
  toText(crashRoundFactor(rule, f, alive, crashing)!);

describe('provenFactor', () => {
  it('is 0 for every averaging rule when f = 0', () => {
    for (const model of PLAIN_MODELS) {
      for (const rule of AVERAGES) expect(factor(model, rule, 1, 0)).to.equal('0');
    }
  });

  it('is undefined outside the fault model', () => {
    expect(factor('sync-crash', 'mean', 3, 3)).to.equal(undefined);
    expect(factor('async-crash', 'mean', 4, 2)).to.equal(undefined);
    expect(factor('sync-byzantine', 'midpoint', 3, 1)).to.equal(undefined);
    expect(factor('async-byzantine', 'select', 5, 1)).to.equal(undefined);
  });

  it('is defined for the median only if nodes use an even number of values and their views differ in just one', () => {
    expect(factor('sync-byzantine', 'median', 4, 1)).to.equal('1/2');
    expect(factor('sync-byzantine', 'median', 5, 1)).to.equal(undefined);
    expect(factor('sync-byzantine', 'median', 8, 2)).to.equal(undefined);
    expect(factor('async-crash', 'median', 5, 1)).to.equal('1/2');
    expect(factor('async-crash', 'median', 4, 1)).to.equal(undefined);
    expect(factor('async-byzantine', 'median', 7, 1)).to.equal(undefined);
  });

  it('is the factor of the worst possible round in sync-crash', () => {
    expect(factor('sync-crash', 'mean', 7, 3)).to.equal('3/7');
    // Three crashes would leave one survivor and no spread, so the worst case is two crashes. That gives 2/4 rather
    // than 3/4.
    expect(factor('sync-crash', 'mean', 4, 3)).to.equal('1/2');
    expect(factor('sync-crash', 'midpoint', 7, 3)).to.equal('1/2');
    expect(factor('sync-crash', 'median', 7, 1)).to.equal('1/2');
    expect(factor('sync-crash', 'median', 7, 2)).to.equal(undefined);
    expect(factor('sync-crash', 'select', 7, 1)).to.equal('1/7');
    expect(factor('sync-crash', 'select', 5, 3)).to.equal(undefined);
    expect(factor('sync-crash', 'mean', 2, 1)).to.equal('0');
  });
});

describe('crashRoundFactor', () => {
  it('never exceeds provenFactor, even after earlier crashes', () => {
    for (const rule of AVERAGES) {
      for (let n = 2; n <= 14; n++) {
        for (let f = 1; f < n; f++) {
          const worst = provenFactor({ model: 'sync-crash', rule, n, f }) ?? ONE;
          for (let gone = 0; gone < f; gone++) {
            for (let crashing = 0; crashing <= f - gone; crashing++) {
              const later = crashRoundFactor(rule, f, n - gone, crashing)!;
              const where = `${rule} (${n},${f}) ${gone} ${crashing}`;
              expect(compare(later, worst), where).to.be.at.most(0);
            }
          }
        }
      }
    }
  });

  it('is undefined for the "select" rule when more than f nodes crash', () => {
    expect(crashRoundFactor('select', 1, 7, 2)).to.equal(undefined);
    expect(crashRoundFactor('select', 0, 7, 1)).to.equal(undefined);
    expect(crashFactor('mean', 0, 7, 1)).to.equal('1/7');
  });

  it('is 0 when no node crashes or at most one survives', () => {
    for (const rule of AVERAGES) {
      expect(crashFactor(rule, 3, 7, 0)).to.equal('0');
      expect(crashFactor(rule, 3, 4, 3)).to.equal('0');
      expect(crashFactor(rule, 3, 3, 3)).to.equal('0');
    }
  });

  it('is c/n for the mean and 1/2 for the midpoint when c of n nodes crash', () => {
    expect(crashFactor('mean', 3, 7, 2)).to.equal('2/7');
    expect(crashFactor('midpoint', 3, 7, 2)).to.equal('1/2');
  });

  it('depends on how evenly the survivors divide into groups of f when the rule is "select"', () => {
    // With f = 3, six survivors fill two groups of 3. Five survivors leave the second group one short, and four leave
    // it two short.
    expect(crashFactor('select', 3, 8, 2)).to.equal('1/3');
    expect(crashFactor('select', 3, 7, 2)).to.equal('1/2');
    expect(crashFactor('select', 3, 7, 3)).to.equal('1/2');
    expect(crashFactor('select', 3, 8, 3)).to.equal('2/3');
  });
});
