import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  lowerBoundRatio,
  lowerBoundRounds,
} from '../../../../../pkg/algorithms/agreement/bounds/lower-bound.ts';
import { MODELS, type AgreementSetting } from '../../../../../pkg/algorithms/agreement/plan.ts';
import { ONE, ZERO, compare, fraction, toText } from '../../../../../pkg/core/rational.ts';
import { maxTolerableFaults } from '../../../../../pkg/algorithms/agreement/bounds/resilience.ts';
import {
  roundsToReach,
  worstCaseSpread,
} from '../../../../../pkg/algorithms/agreement/bounds/contraction.ts';
import { ALGORITHMS } from '../../../../../pkg/algorithms/agreement/models/registry.ts';
import { InvariantError } from '../../../../../pkg/core/errors.ts';

const setting = (model: AgreementSetting['model'], n: number, f: number): AgreementSetting => {
  return { model, rule: ALGORITHMS[model].rules[0], n, f };
};

const ratios = (given: AgreementSetting): string[] =>
  [0, 1, 2, 3].map((rounds) => toText(lowerBoundRatio(given, rounds)));

describe('lowerBoundRatio', () => {
  it('is 1 / (3m (2m + 3)^(R - 1)) after R rounds with crashes or omissions, where m = ceil(n / floor(f/R))', () => {
    expect(ratios(setting('async-crash', 7, 2))).to.deep.equal(['1', '1/12', '1/357', '0']);
    expect(ratios(setting('sync-omission', 7, 2))).to.deep.equal(['1', '1/12', '1/357', '0']);
  });

  it('matches the bound from Fekete (1990) for Byzantine faults', () => {
    const [, ...of103] = ratios(setting('sync-byzantine', 10, 3));
    expect(of103).to.deep.equal(['3/13', '2/169', '1/2197']);
  });

  it('is 0 when no lower bound is known or f = 0', () => {
    for (const model of ['async-witness', 'sync-gradecast', 'sync-crash'] as const) {
      expect(lowerBoundRatio(setting(model, 7, 2), 1), model).to.equal(ZERO);
    }
    expect(lowerBoundRatio(setting('async-crash', 7, 0), 1)).to.equal(ZERO);
  });

  it('never exceeds the proven upper bound of any built-in algorithm @slow', () => {
    let compared = 0;
    for (const model of MODELS) {
      for (let n = 2; n <= 16; n++) {
        for (let f = 0; f <= maxTolerableFaults(model, n, 'rounds'); f++) {
          for (const rule of ALGORITHMS[model].rules) {
            for (let rounds = 0; rounds <= f + 1; rounds++) {
              const proven = worstCaseSpread({ model, rule, n, f }, rounds);
              if (proven === undefined) continue;
              const least = lowerBoundRatio({ model, rule, n, f }, rounds);
              expect(compare(least, proven), `${model} ${rule} ${n} ${f} ${rounds}`).to.be.at.most(
                0,
              );
              compared += 1;
            }
          }
        }
      }
    }
    expect(compared).to.be.above(1000);
  });
});

describe('lowerBoundRounds', () => {
  it('returns the first round at which the lower bound is within epsilon', () => {
    const given = setting('async-crash', 7, 2);
    // After two rounds, the spread can still be 0.8 / 357, which exceeds 0.001. The bound for three rounds is 0, so the
    // answer is 3.
    expect(lowerBoundRounds(given, fraction(8n, 10n), fraction(1n, 1000n))).to.equal(3);
    expect(lowerBoundRounds(given, ONE, fraction(1n, 12n))).to.equal(1);
    expect(lowerBoundRounds(given, ONE, fraction(1n, 13n))).to.equal(2);
  });

  it("never exceeds the number of rounds that's proven to be sufficient", () => {
    for (let f = 1; f <= 4; f++) {
      for (let n = 2 * f + 1; n <= 16; n++) {
        const given = setting('async-crash', n, f);
        const enough = roundsToReach(given, ONE, fraction(1n, 1_000_000n), 100);
        const least = lowerBoundRounds(given, ONE, fraction(1n, 1_000_000n));
        expect(enough, `${n} ${f}`).to.be.at.least(least);
      }
    }
  });

  it("is 0 when the inputs are already within epsilon, and 1 when they aren't but f = 0", () => {
    expect(lowerBoundRounds(setting('async-crash', 4, 1), ONE, ONE)).to.equal(0);
    expect(lowerBoundRounds(setting('async-crash', 4, 0), fraction(100n), ONE)).to.equal(1);
    expect(lowerBoundRounds(setting('async-crash', 4, 0), ONE, ONE)).to.equal(0);
  });

  it('rejects an epsilon of 0, which no finite number of rounds can reach', () => {
    const given = setting('async-crash', 4, 1);
    expect(() => lowerBoundRounds(given, ONE, ZERO)).to.throw(InvariantError);
  });
});
