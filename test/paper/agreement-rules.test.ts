/**
 * Checks each rule's contraction factor against an exhaustive adversary and against reference values. Also tests the
 * estimation round.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { rational } from '../../pkg/algorithms/agreement/arithmetic.ts';
import { provenFactor } from '../../pkg/algorithms/agreement/bounds/contraction.ts';
import { crashRoundFactor } from '../../pkg/algorithms/agreement/models/factors.ts';
import { reduce } from '../../pkg/algorithms/agreement/multiset.ts';
import { AVERAGES } from '../../pkg/algorithms/agreement/plan.ts';
import type { FaultMix, Model, AgreementSetting } from '../../pkg/algorithms/agreement/plan.ts';
import { ONE, ZERO, compare, div, fraction, sub, toText } from '../../pkg/core/rational.ts';
import type { Rational } from '../../pkg/core/rational.ts';
import {
  maxTolerableFaults,
  checkResilience,
} from '../../pkg/algorithms/agreement/bounds/resilience.ts';
import { nextValue, trimOf } from '../../pkg/algorithms/agreement/rules.ts';
import { worstRound, nextValueByView, scenariosOf } from '../support/worst-round.ts';
import type { NextValue } from '../support/worst-round.ts';
import {
  REPEATING_MODELS,
  STEADY_MODELS,
  exactBits,
  label,
  setting,
  settingsUpTo,
} from '../support/experiments/settings.ts';
import { builtInNextValue } from '../support/built-in-rules.ts';

const N_MAX = 16;

describe('the exhaustive adversary', () => {
  for (const model of REPEATING_MODELS) {
    for (const rule of AVERAGES) {
      it(`finds a worst case equal to the "${rule}" rule's proven factor in ${model}, for n <= ${N_MAX}`, () => {
        for (const given of settingsUpTo(N_MAX, model, rule)) {
          const found = worstRound(given, builtInNextValue(given));
          const proven = provenFactor(given) ?? ONE;
          expect(toText(found.factor), label(given)).to.equal(toText(proven));
          expect(found.valid, label(given)).to.equal(true);
        }
      });
    }
  }

  for (const rule of AVERAGES) {
    it(`finds a worst case equal to the "${rule}" rule's proven factor in sync-crash, with 0 to f crashes per round`, () => {
      for (let f = 1; f <= 7; f++) {
        for (let alive = 2; alive <= N_MAX; alive++) {
          for (let crashing = 0; crashing <= Math.min(f, alive - 1); crashing++) {
            const given = setting('sync-crash', rule, alive, f);
            const found = worstRound(given, builtInNextValue(given), crashing);
            const proven = crashRoundFactor(rule, f, alive, crashing)!;
            const where = `${label(given)} crashing ${crashing}`;
            expect(toText(found.factor), where).to.equal(toText(proven));
            expect(found.valid, where).to.equal(true);
          }
        }
      }
    });
  }

  it('prevents the "median" rule from converging in sync-byzantine, unless f = 1 and n is even', () => {
    for (const given of settingsUpTo(N_MAX, 'sync-byzantine', 'median')) {
      const found = toText(worstRound(given, builtInNextValue(given)).factor);
      const exception = given.f === 1 && given.n % 2 === 0;
      expect(found, label(given)).to.equal(exception ? '1/2' : '1');
    }
  });

  it("prevents convergence when there's one node fewer than the model requires", () => {
    for (let f = 1; f <= 4; f++) {
      for (const rule of AVERAGES) {
        const crash = setting('async-crash', rule, 2 * f, f);
        expect(toText(worstRound(crash, builtInNextValue(crash)).factor)).to.equal('1');
        const sync = setting('sync-byzantine', rule, 3 * f, f);
        expect(toText(worstRound(sync, builtInNextValue(sync)).factor)).to.equal('1');
        const async = setting('async-byzantine', rule, 5 * f, f);
        expect(toText(worstRound(async, builtInNextValue(async)).factor)).to.equal('1');
      }
    }
  });
});

describe('provenFactor', () => {
  const rows: readonly (readonly [Model, n: number, f: number, s: string, m: string, a: string])[] =
    [
      ['sync-byzantine', 4, 1, '1/2', '1/2', '1/2'],
      ['sync-byzantine', 7, 2, '1/2', '1/2', '2/3'],
      ['sync-byzantine', 10, 2, '1/3', '1/2', '1/3'],
      ['async-byzantine', 6, 1, '1/2', '1/2', '2/3'],
      ['async-byzantine', 11, 2, '1/2', '1/2', '4/5'],
      ['async-crash', 4, 1, '1/3', '1/2', '1/3'],
      ['async-crash', 5, 2, '1/2', '1/2', '2/3'],
      ['async-crash', 10, 3, '1/3', '1/2', '3/7'],
      ['async-crash', 16, 5, '1/3', '1/2', '5/11'],
      ['async-crash', 16, 1, '1/15', '1/2', '1/15'],
    ];
  for (const [model, n, f, select, midpoint, mean] of rows) {
    it(`matches the reference values for ${model} with n = ${n}, f = ${f}`, () => {
      const factors = (['select', 'midpoint', 'mean'] as const).map((rule) =>
        toText(provenFactor(setting(model, rule, n, f))!),
      );
      expect(factors).to.deep.equal([select, midpoint, mean]);
    });
  }

  it('returns 1/(ceil(n/f) - 1) for the "select" rule in async-crash', () => {
    for (const given of settingsUpTo(N_MAX, 'async-crash', 'select')) {
      const want = fraction(1n, BigInt(Math.ceil(given.n / given.f) - 1));
      expect(provenFactor(given), label(given)).to.deep.equal(want);
    }
  });
});

describe('the sync-mixed algorithm', () => {
  it('has proven factors that match an exhaustive search, across fault mixes with up to 12 nodes', () => {
    let cells = 0;
    for (const rule of ['mean', 'midpoint', 'select'] as const) {
      for (const mixed of mixes(4)) {
        const { asymmetric, symmetric, benign } = mixed;
        const f = asymmetric + symmetric + benign;
        for (let n = 3 * asymmetric + 2 * symmetric + benign + 1; n <= 12; n++) {
          const given = { model: 'sync-mixed', rule, n, f, mixed } as const;
          if (f === 0) continue;
          const { factor, valid } = worstRound(given, builtInNextValue(given));
          expect(valid, label(given)).to.equal(true);
          expect(provenFactor(given), JSON.stringify(given)).to.deep.equal(factor);
          cells += 1;
        }
      }
    }
    expect(cells).to.be.above(300);
  });

  it("can't guarantee agreement when n is only 3a + 2s + b, for a asymmetric, s symmetric, and b benign faults", () => {
    for (const mixed of mixes(3).filter(({ asymmetric }) => asymmetric > 0)) {
      const { asymmetric, symmetric, benign } = mixed;
      const f = asymmetric + symmetric + benign;
      const n = 3 * asymmetric + 2 * symmetric + benign;
      const given = { model: 'sync-mixed', rule: 'mean', n, f, mixed } as const;
      expect(checkResilience(given, 'rounds').holds).to.equal(false);
      const { factor, valid } = worstRound(given, builtInNextValue(given));
      expect(valid && compare(factor, ONE) < 0, JSON.stringify(mixed)).to.equal(false);
    }
  });
});

/** Lists every mix with fewer than `most` faults of each kind. */
function mixes(most: number): readonly FaultMix[] {
  const counts = Array.from({ length: most }, (_, count) => count);
  return counts.flatMap((asymmetric) =>
    counts.flatMap((symmetric) => counts.map((benign) => ({ asymmetric, symmetric, benign }))),
  );
}

describe('an adversary that splits the nodes into two fixed groups', () => {
  for (const model of STEADY_MODELS) {
    for (const rule of ['mean', 'midpoint', 'select'] as const) {
      it(`attains the "${rule}" rule's proven contraction factor in every round of ${model}`, () => {
        for (const given of settingsUpTo(13, model, rule)) {
          const correct = given.n - (model === 'async-crash' ? 0 : given.f);
          const best = Array.from({ length: correct - 1 }, (_, index) => ratios(given, index + 1));
          const want = Array.from({ length: 12 }, () => toText(provenFactor(given)!));
          expect(best, label(given)).to.deep.include(want);
        }
      });
    }
  }
});

describe('the estimation round', () => {
  const models: readonly Model[] = ['sync-crash', ...STEADY_MODELS];
  for (const model of models) {
    it(`keeps each new value within the range that every node observed in ${model}`, () => {
      for (const rule of AVERAGES) {
        for (let n = 2; n <= 12; n++) {
          for (let f = 1; f <= maxTolerableFaults(model, n, 'local'); f++) {
            const given = setting(model, rule, n, f);
            for (let crashing = 0; crashing <= f; crashing++) {
              const stays = staysInEveryRange(given, builtInNextValue(given, true), crashing);
              expect(stays, `${label(given)} crashing ${crashing}`).to.equal(true);
            }
          }
        }
      }
    });

    it(`can produce a value outside a node's observed range in ${model} if it trims one value too few`, () => {
      for (let n = 2; n <= 12; n++) {
        for (let f = 1; f <= maxTolerableFaults(model, n, 'local'); f++) {
          const given = setting(model, 'mean', n, f);
          const less: NextValue = (received) =>
            rational.mean(reduce(exactBits(received), trimOf(given, true) - 1));
          expect(staysInEveryRange(given, less), label(given)).to.equal(false);
        }
      }
    });
  }
});

const fill = (value: Rational, count: number): Rational[] =>
  Array.from({ length: count }, () => value);

/** The values that a node receives when the adversary gives it as many as possible from its own group (high or low). */
function heard(
  given: AgreementSetting,
  own: Rational,
  low: Rational,
  high: Rational,
  m: number,
): Rational[] {
  const { model, n, f } = given;
  const lies = model === 'async-crash' ? 0 : f;
  const rest = n - lies - m;
  const up = rational.equals(own, high);
  const [near, far] = up ? [m, rest] : [rest, m];
  const size = model === 'sync-byzantine' ? n : n - f;
  const mine = Math.min(near + lies, size);
  expect(far).to.be.at.least(size - mine);
  return [...fill(up ? high : low, mine), ...fill(up ? low : high, size - mine)];
}

/** The contraction factors for up to 12 rounds, when m correct nodes start high and the rest start low. */
function ratios(given: AgreementSetting, m: number): string[] {
  let [low, high] = [ZERO, ONE];
  const seen: string[] = [];
  for (let round = 1; round <= 12 && compare(low, high) < 0; round++) {
    const [nextLow, nextHigh] = [low, high].map((own) =>
      nextValue(rational, given, heard(given, own, low, high, m), false),
    );
    const [after, before] = [sub(nextHigh!, nextLow!), sub(high, low)];
    seen.push(toText(div(after, before)));
    [low, high] = [nextLow!, nextHigh!];
  }
  return seen;
}

/**
 * Whether every value that a node could compute lies within the range of every set of values that a node could receive.
 */
function staysInEveryRange(given: AgreementSetting, next: NextValue, crashing = given.f): boolean {
  const cached = nextValueByView(next);
  return scenariosOf(given, crashing).every(({ views }) => {
    const results = views.map(cached);
    return views.every(({ zeros, ones }) =>
      results.every(
        (value) =>
          (zeros > 0 || compare(value, ONE) === 0) && (ones > 0 || compare(value, ZERO) === 0),
      ),
    );
  });
}
