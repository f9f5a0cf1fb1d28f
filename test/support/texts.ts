/**
 * The texts of the program that must stay, or that tests wait for. All others may be put in other words at any time:
 * tests look for verdicts, codes and facts (`facts.ts`). Whoever changes a text below changes it here only.
 */

/** How the first line of a result begins; scripts look for it. */
export const VERDICT_LINES = {
  pass: /^PASS\b/m,
  fail: /^FAIL\b/m,
  unknown: /^UNKNOWN\b/m,
} as const;

/** What checks say of a run that did not come to its end; `cause` says why. */
export const CUT_SHORT = "didn't finish";

/** Everybody knows this question from other tools. */
export const didYouMean = (name: string): string => `you mean ${name}?`;

/** Lines of a run over TCP that is going on. */
export const PROGRESS = {
  /** With the address and the port. */
  listening: /Master listening on ([\d.]+):(\d+)/,
  nodeWaits: /is waiting for the master/,
  running: /^All nodes connected/m,
  round: (round: number): RegExp => new RegExp(`Round ${round}:`),
  ending: /^Finished: /m,
} as const;
