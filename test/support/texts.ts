/**
 * Output strings that must stay stable or that tests wait for. Any other message can be reworded freely, because tests
 * match only verdicts, codes, and key details (see `facts.ts`). If you change one of these strings in the program, this
 * is the only test file to update.
 */

/** The start of a result's first line. Scripts depend on these prefixes. */
export const VERDICT_LINES = {
  pass: /^PASS\b/m,
  fail: /^FAIL\b/m,
  unknown: /^UNKNOWN\b/m,
} as const;

/** The phrase that check messages use for an incomplete run. The `cause` field gives the reason. */
export const INCOMPLETE_RUN_TEXT = "didn't finish";

/** The conventional wording for a spelling suggestion. */
export const didYouMean = (name: string): string => `you mean ${name}?`;

/** Progress lines printed during a TCP run. */
export const PROGRESS = {
  /** Captures the address and the port. */
  listening: /Master listening on ([\d.]+):(\d+)/,
  nodeWaits: /is waiting for the master/,
  running: /^All nodes connected/m,
  round: (round: number): RegExp => new RegExp(`Round ${round}:`),
  ending: /^Finished: /m,
} as const;
