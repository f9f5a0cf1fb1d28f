/**
 * Mutation tests for the exhaustive adversary. If it can't tell a deliberately broken rule from the correct one, it
 * wouldn't catch a real bug either.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { rational } from '../../pkg/algorithms/agreement/arithmetic.ts';
import { reduce, selectEvery } from '../../pkg/algorithms/agreement/multiset.ts';
import type { AgreementSetting } from '../../pkg/algorithms/agreement/plan.ts';
import { compare } from '../../pkg/core/rational.ts';
import { selectStepOf, trimOf } from '../../pkg/algorithms/agreement/rules.ts';
import { worstRound } from '../support/worst-round.ts';
import type { NextValue } from '../support/worst-round.ts';
import { STEADY_MODELS, exactBits, label, settingsUpTo } from '../support/experiments/settings.ts';
import { builtInNextValue } from '../support/built-in-rules.ts';

/** Builds a broken averaging rule for the given setting. */
type Mutant = (given: AgreementSetting) => NextValue;

const select =
  (trim: number, step: number, start = 0): Mutant =>
  (given) =>
  (received) => {
    const trimmed = reduce(exactBits(received), trimOf(given, false) + trim);
    return rational.mean(selectEvery(trimmed.slice(start), selectStepOf(given) + step));
  };
const doubled: Mutant = (given) => (received, own) =>
  builtInNextValue(given)([...received, own], own);
const ownLeftOut: Mutant = (given) => (received, own) => {
  const index = received.indexOf(own);
  return builtInNextValue(given)(received.toSpliced(index, 1), own);
};
const lowTrimOnly: Mutant = (given) => (received) =>
  rational.mean(exactBits(received).slice(trimOf(given, false)));

const caught = (given: AgreementSetting, mutant: Mutant, crashing = given.f): boolean => {
  const correct = worstRound(given, builtInNextValue(given), crashing);
  const found = worstRound(given, mutant(given), crashing);
  return !found.valid || compare(found.factor, correct.factor) > 0;
};

describe('mutation testing with the exhaustive adversary', () => {
  it('accepts a correct reimplementation of the "select" rule', () => {
    for (const model of STEADY_MODELS) {
      for (const given of settingsUpTo(12, model, 'select')) {
        expect(caught(given, select(0, 0)), label(given)).to.equal(false);
      }
    }
  });

  it('finds a validity violation in every Byzantine setting when a rule trims one value too few', () => {
    for (const model of ['sync-byzantine', 'async-byzantine'] as const) {
      for (const given of settingsUpTo(12, model, 'select')) {
        expect(worstRound(given, select(-1, 0)(given)).valid, label(given)).to.equal(false);
      }
    }
  });

  it('finds a validity violation in every Byzantine setting when a rule trims only the low end', () => {
    for (const model of ['sync-byzantine', 'async-byzantine'] as const) {
      for (const given of settingsUpTo(12, model, 'mean')) {
        expect(worstRound(given, lowTrimOnly(given)).valid, label(given)).to.equal(false);
      }
    }
  });

  const wrongSteps: readonly (readonly [name: string, Mutant])[] = [
    ["uses a step that's too large by one", select(0, 1)],
    ["uses a step that's too small by one", select(0, -1)],
    ['starts at the second value', select(0, 0, 1)],
    ['trims one value too many', select(1, 0)],
  ];
  for (const [name, mutant] of wrongSteps) {
    for (const model of STEADY_MODELS) {
      it(`catches a "select" rule that ${name}, in at least one ${model} setting`, () => {
        const settings = settingsUpTo(12, model, 'select').filter(({ f }) => f >= 2);
        expect(settings.some((given) => caught(given, mutant))).to.equal(true);
      });
    }
  }

  for (const rule of ['mean', 'select'] as const) {
    it(`catches a "${rule}" rule that omits the node's own value, in at least one async-crash setting`, () => {
      const settings = settingsUpTo(12, 'async-crash', rule);
      expect(settings.some((given) => caught(given, ownLeftOut))).to.equal(true);
    });

    it(`catches a "${rule}" rule that counts the node's own value twice, in at least one async-crash setting`, () => {
      const settings = settingsUpTo(12, 'async-crash', rule);
      expect(settings.some((given) => caught(given, doubled))).to.equal(true);
    });
  }

  it("catches a rule that omits or double-counts the node's own value in a crash-free synchronous round", () => {
    for (const given of settingsUpTo(9, 'sync-crash', 'mean')) {
      expect(caught(given, ownLeftOut, 0), label(given)).to.equal(true);
      expect(caught(given, doubled, 0), label(given)).to.equal(true);
    }
  });
});
