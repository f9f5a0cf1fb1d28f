/**
 * Checks multi-round sync-crash runs by enumerating every pattern of crashes and partial deliveries. The inputs are 0
 * and 1. That's exhaustive for `mean`, which is linear, and it's enough to attain the bound for the other rules.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { rational } from '../../pkg/algorithms/agreement/arithmetic.ts';
import { AVERAGES, type AgreementSetting } from '../../pkg/algorithms/agreement/plan.ts';
import { ONE, ZERO, compare, max, sub, toText, type Rational } from '../../pkg/core/rational.ts';
import { worstCaseSpread } from '../../pkg/algorithms/agreement/bounds/contraction.ts';
import { nextValue } from '../../pkg/algorithms/agreement/rules.ts';
import { setting } from '../support/experiments/settings.ts';

describe('worstCaseSpread for sync-crash', () => {
  const sizes: readonly (readonly [n: number, f: number])[] = [
    [3, 1],
    [4, 1],
    [4, 2],
    [5, 1],
    [5, 2],
    [5, 3],
    [6, 2],
  ];
  for (const rule of AVERAGES) {
    for (const [n, f] of sizes) {
      it(`matches the worst spread found by exhaustive search for the "${rule}" rule with n = ${n}, f = ${f}`, () => {
        const given = setting('sync-crash', rule, n, f);
        for (let rounds = 1; rounds <= f + 1; rounds++) {
          const [found, proven] = [worstRun(given, rounds), worstCaseSpread(given, rounds)!];
          expect(toText(found), `R = ${rounds}`).to.equal(toText(proven));
        }
      });
    }
  }
});

/** Lists every combination of values that the survivors can hold after a round in which `crashing` nodes crash. */
function successors(
  given: AgreementSetting,
  before: readonly Rational[],
  crashing: number,
): Rational[][] {
  const picks = before.reduce<number[][]>(
    (sets, _, index) => [...sets, ...sets.map((set) => [...set, index])],
    [[]],
  );
  return picks
    .filter((dead) => dead.length === crashing)
    .flatMap((dead) => {
      const alive = before.filter((_, index) => !dead.includes(index));
      const options = picks
        .filter((set) => set.every((index) => dead.includes(index)))
        .map((set) => [...alive, ...set.map((index) => before[index]!)])
        .map((received) => nextValue(rational, given, received, false));
      const distinct = [...new Map(options.map((value) => [toText(value), value])).values()];
      return alive.reduce<Rational[][]>(
        (vectors) =>
          unique(vectors.flatMap((vector) => distinct.map((value) => [...vector, value]))),
        [[]],
      );
    });
}

function unique(vectors: readonly (readonly Rational[])[]): Rational[][] {
  const sorted = vectors.map((vector) => vector.toSorted(compare));
  return [...new Map(sorted.map((vector) => [vector.map(toText).join(), vector])).values()];
}

function worstRun(given: AgreementSetting, rounds: number): Rational {
  let states = Array.from({ length: given.n - 1 }, (_, index) =>
    Array.from({ length: given.n }, (__, node) => (node <= index ? ZERO : ONE)),
  );
  for (let round = 1; round <= rounds; round++) {
    states = unique(
      states.flatMap((state) => {
        const left = given.f - (given.n - state.length);
        return Array.from({ length: left + 1 }, (_, crashing) => crashing).flatMap((crashing) =>
          successors(given, state, crashing),
        );
      }),
    );
  }
  return states.map((s) => sub(s.at(-1)!, s[0]!)).reduce(max);
}
