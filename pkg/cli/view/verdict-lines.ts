/** The closing lines that all commands print: a one-sentence verdict, followed by labeled paths and commands. */
import type colours from 'picocolors';
import type { Verdict } from '../../checkers/check.ts';
import { printable } from './printable.ts';

export type TerminalColours = ReturnType<typeof colours.createColors>;

export const VERDICT_MARKS: Readonly<Record<Verdict, string>> = {
  pass: '✓',
  fail: '✗',
  unknown: '?',
};

/** Formats a line such as `PASS  All 1,000 runs passed.` */
export function verdictText(verdict: Verdict, sentence: string): string {
  return `${verdict.toUpperCase()}  ${printable(sentence)}`;
}

/** Formats a line such as `  Reproduce:  node cmd/run.js ...`. It's never wrapped, so it's easy to copy. */
export function labelledLine(label: string, value: string, dim = (text: string) => text): string {
  return `  ${dim(`${label}:`.padEnd('Reproduce:  '.length))}${printable(value)}`;
}

/** Labels the command that repeats a run. Only the simulator is sure to give the same result. */
export function repeatLabel(engine: string): string {
  return engine === 'sim' ? 'Reproduce' : 'Run again';
}

export function verdictColour(paint: TerminalColours, verdict: Verdict): (text: string) => string {
  return { pass: paint.green, fail: paint.red, unknown: paint.yellow }[verdict];
}

/** Formats the warnings about a user's code and data that go below the verdict, even with `--quiet`. */
export function codeWarningLines({
  warnings = [],
}: {
  readonly warnings?: readonly string[] | undefined;
}): readonly string[] {
  return warnings.map((text) => `  Warning: ${printable(text)}`);
}
