/** What a survey found. */
import type { Verdict } from '../../checkers/check.ts';
import type { Gap } from '../exercised/gaps.ts';

/** What a search with one set of faults found. */
export interface SurveyFinding {
  readonly verdict: Verdict;
  /** The number of runs, up to and including the first failure. */
  readonly runs: number;
  readonly vacuous: number;
  /** The first seed that failed or was inconclusive. */
  readonly seed?: number | undefined;
  /** The check that failed. */
  readonly check?: string | undefined;
  /** Why the verdict is `unknown`, or why the row was skipped. */
  readonly reason?: string | undefined;
}

export interface SurveyRow extends Omit<SurveyFinding, 'verdict'> {
  /** The faults that the row adds, such as `restarts`. */
  readonly name: string;
  /** The `--set` arguments that add them. */
  readonly sets: readonly string[];
  readonly swarm: boolean;
  readonly verdict: Verdict | 'skipped';
  /** If the row passed, the `sometimes` conditions that it left to other rows. */
  readonly unmet?: readonly string[];
  /** Set if the row passed without checking `termination`, so that a stall would have gone unnoticed. */
  readonly mayStall?: true;
  /** If the row failed `termination`, the result of searching it again without that check. */
  readonly otherChecks?: SurveyFinding & {
    /** The checks that were evaluated, apart from bookkeeping checks such as `accounting`. */
    readonly names: readonly string[];
  };
}

export interface Survey {
  /** The worst verdict of any row, so that a fault that starts to fail can't drop out of the last row unnoticed. */
  readonly verdict: Verdict;
  readonly rows: readonly SurveyRow[];
  /** The `sometimes` conditions that no row met. */
  readonly gaps: readonly Gap[];
  /** What no row tested, each with the setting that would. */
  readonly untried: readonly string[];
  readonly warnings: readonly string[];
}

/** The contents of `survey.json`, which `sim --survey` writes. */
export interface SurveyReport extends Omit<Survey, 'rows'> {
  readonly version: 1;
  /** The version of Murmuration that ran the survey. */
  readonly build: string;
  readonly name: string;
  readonly firstSeed: number;
  /** The number of seeds in the first and last rows. */
  readonly runs: number;
  readonly interrupted: boolean;
  /** A file of the user's that changed during the survey. */
  readonly edited?: string;
  /** Each `command` repeats the saved run of the row's `seed`, or else the whole row. A row that was skipped or has `unmet` has none. */
  readonly rows: readonly (SurveyRow & {
    readonly command?: string;
    readonly otherChecks?: { readonly command?: string };
  })[];
}
