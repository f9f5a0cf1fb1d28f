/** Judges a run by a challenge's criteria. The table, the JSON, the exit code, and the page all show this outcome. */
import type { Verdict } from '../../checkers/check.ts';
import { count, joinWords } from '../../core/wording.ts';
import { jsonText, type BigJson } from '../../maelstrom/json.ts';
import type { CheckResult } from '../../maelstrom/workbench/verdict.ts';
import type { CheckLine, Page } from '../../report/page.ts';
import type { GlomersChallenge } from './challenges.ts';

/** A criterion and its result. `holds` is omitted if the challenge sets no limit. */
export interface CriterionRow {
  readonly challenge: string;
  readonly criterion: string;
  readonly wanted: string;
  readonly measured: BigJson;
  readonly holds?: boolean;
}

export interface ChallengeOutcome {
  /** For example, `Challenge 3d (Low-latency broadcast)`. */
  readonly title: string;
  readonly verdict: Verdict;
  readonly rows: readonly CriterionRow[];
}

/** @param run The index of the run among the challenge's `runs`. */
export function judgeChallenge(
  { id, title, criteria, runs }: GlomersChallenge,
  run: number,
  results: CheckResult,
): ChallengeOutcome {
  const challenge = runs.length === 1 ? id : `${id}, run ${run + 1}`;
  const rows = criteria.map(({ name: criterion, wanted, measure, holds }): CriterionRow => {
    const measured = measure(results);
    return { challenge, criterion, wanted, measured, ...(holds && { holds: holds(measured) }) };
  });
  const verdict = rows.some(({ holds }) => holds === false) ? 'fail' : 'pass';
  return {
    title: `Challenge ${challenge} (${title})`,
    verdict: results['valid?'] === 'unknown' ? 'unknown' : verdict,
    rows,
  };
}

/** Rounds to three decimals, unless that gives an integer, which could look like the target. */
export function measuredText({ measured }: CriterionRow): string {
  const rounded = typeof measured === 'number' ? Number(measured.toFixed(3)) : measured;
  return jsonText(Number.isInteger(rounded) ? measured : rounded);
}

const VERDICT_WORDS: Readonly<Record<Verdict, string>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'was inconclusive',
};

/** Turns a run's page into the challenge's page. The checkers that passed become details of the first criterion, `valid`. */
export function challengePage(page: Page, { title, verdict, rows }: ChallengeOutcome): Page {
  const passed = page.checks.filter((check) => check.verdict === 'pass');
  const more = passed
    .map(({ detail }) => detail)
    .join(' ')
    .trim();
  const criteria = rows.map((row, i): CheckLine => ({
    name: row.criterion,
    verdict: row.holds === false ? verdict : 'pass',
    doc: '',
    detail: `Measured: ${measuredText(row)}. Target: ${row.wanted}.`,
    ...(i === 0 && { more }),
    ...(row.holds === undefined && { skipped: true }),
  }));
  const missed = rows.filter(({ holds }) => holds === false).map(({ criterion }) => criterion);
  return {
    ...page,
    name: title,
    verdict,
    verdictLabel: `${title} ${VERDICT_WORDS[verdict]}`,
    ...(page.verdict === 'pass' &&
      verdict === 'fail' && {
        summary: `The run missed ${count(missed.length, 'target')}: ${joinWords(missed)}`,
        why: `${page.summary}, but the challenge requires more.`,
      }),
    checks: [...page.checks.filter((check) => !passed.includes(check)), ...criteria],
  };
}
