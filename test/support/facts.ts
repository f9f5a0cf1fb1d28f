/**
 * Assertions about human-readable messages. The wording can change at any time, so tests check only that a message
 * mentions the right nodes, numbers, and settings.
 */
import { expect } from 'chai';
import type { Finding } from '../../pkg/checkers/check.ts';

/** Something that a message must mention: a literal name, setting, code, or quoted value, or a number in any unit. */
export type Mention = string | number;

/** Matches standalone numbers, but not digits in names such as `n2`. */
const NUMBERS = /(?<![\w.])([-+]?\d[\d,]*(?:\.\d+)?(?:e[-+]?\d+)?)\s?(%|ms\b|s\b|min\b)?/gi;

/** Conversion factors from the units in messages to the internal units, which are milliseconds and fractions of 1. */
const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, min: 60_000, '%': 0.01 };

/** The relative tolerance, because messages round numbers to three significant digits. */
const ROUNDING = 0.005;

/**
 * Asserts that the text mentions every item in `facts`. The list must not be empty, because the assertion would then
 * check nothing.
 */
export function expectMentions(sentence: string, ...facts: readonly Mention[]): void {
  expect(facts, 'facts to look for').to.not.have.length(0);
  const missing = facts.filter((fact) => !textMentions(sentence, fact));
  expect(missing, `not told: ${sentence}`).to.deep.equal([]);
}

/** Returns the full text of a check's finding. */
export function detailsOf({ detail, more = '' }: Pick<Finding, 'detail' | 'more'>): string {
  return `${detail} ${more}`;
}

export function textMentions(sentence: string, fact: Mention): boolean {
  return typeof fact === 'string' ? names(sentence, fact) : numbersIn(sentence).some(isAbout(fact));
}

function names(sentence: string, name: string): boolean {
  const whole = name.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
  return new RegExp(String.raw`(?<![\w])${whole}(?![\w])`, 'i').test(sentence);
}

/** Returns each number in the text, both as written and converted to internal units. */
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
