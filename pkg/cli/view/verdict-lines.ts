/** The closing lines that all commands share: the verdict with a sentence, then labelled paths and commands. */
import type colours from 'picocolors';
import type { Verdict } from '../../checkers/check.ts';
import { printable } from './printable.ts';

export type TerminalColours = ReturnType<typeof colours.createColors>;

export const VERDICT_MARKS: Readonly<Record<Verdict, string>> = {
  pass: '✓',
  fail: '✗',
  unknown: '?',
};

/** `PASS  All 1,000 runs passed.` */
export function verdictText(verdict: Verdict, sentence: string): string {
  return `${verdict.toUpperCase()}  ${printable(sentence)}`;
}

/** `  run again    node cmd/run.js ...`. The line is never wrapped, so that it can be copied. */
export function labelledLine(label: string, value: string, dim = (text: string) => text): string {
  return `  ${dim(label.padEnd('all numbers  '.length))}${printable(value)}`;
}

export function verdictColour(paint: TerminalColours, verdict: Verdict): (text: string) => string {
  return { pass: paint.green, fail: paint.red, unknown: paint.yellow }[verdict];
}
