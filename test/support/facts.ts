/**
 * What a sentence for people must tell. The wording may change at any time, and tests must not mind; that it names
 * the right node, number and setting is the promise.
 */
import { expect } from 'chai';
import type { Finding } from '../../pkg/checkers/check.ts';

/** A name, a setting, a code or a quoted value as it stands; or a number, in whichever unit it is told. */
export type Fact = string | number;

/** Numbers that stand alone: not those in names, such as `n2`. */
const NUMBERS = /(?<![\w.])([-+]?\d[\d,]*(?:\.\d+)?(?:e[-+]?\d+)?)\s?(%|ms\b|s\b|min\b)?/gi;

/** What one of a unit is in the unit in which the program computes: milliseconds, and parts of one. */
const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, min: 60_000, '%': 0.01 };

/** Sentences round to three digits. */
const ROUNDING = 0.005;

/** Demands that a sentence, or several, tell all of these. Without any fact only the verdict or code is tested: leave it out. */
export function expectTold(sentence: string, ...facts: readonly Fact[]): void {
  expect(facts, 'facts to look for').to.not.have.length(0);
  const missing = facts.filter((fact) => !tells(sentence, fact));
  expect(missing, `not told: ${sentence}`).to.deep.equal([]);
}

/** All that a check says. */
export function detailsOf({ detail, more = '' }: Pick<Finding, 'detail' | 'more'>): string {
  return `${detail} ${more}`;
}

export function tells(sentence: string, fact: Fact): boolean {
  return typeof fact === 'string' ? names(sentence, fact) : numbersIn(sentence).some(isAbout(fact));
}

function names(sentence: string, name: string): boolean {
  const whole = name.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
  return new RegExp(String.raw`(?<![\w])${whole}(?![\w])`, 'i').test(sentence);
}

/** Each number as it stands, and in the program's unit. */
function numbersIn(sentence: string): number[] {
  return [...sentence.matchAll(NUMBERS)].flatMap(([, digits = '', unit = '']) => {
    const number = Number(digits.replaceAll(',', ''));
    return [number, number * (UNITS[unit.toLowerCase()] ?? 1)];
  });
}

const isAbout =
  (fact: number) =>
  (told: number): boolean =>
    Math.abs(told - fact) <= ROUNDING * Math.abs(fact);
