/** Judges a stored run with the current version, running the user's code in this process. */
import { pageOf } from '../page.ts';
import type { Page } from '../../report/page.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import { exercisedReportOf, reportOf, summaryOf } from '../result.ts';
import type { Metrics } from '../../experiment/search/kind-search.ts';
import type { StoredRun } from './stored-run.ts';
import type { Result } from '../../experiment/experiment.ts';

/** Judges a run by its trace, and rebuilds its result. */
export function judgeHere(run: StoredRun): Result {
  const { summary: _, ...stored } = run.result;
  // The traces of earlier versions do not tell all that a run has exercised.
  const report =
    stored.exercised === undefined
      ? reportOf(run.setup(), run.records())
      : exercisedReportOf(stored.config, run.setup(), run.records());
  const result: Result = { ...stored, ...report };
  return { summary: summaryOf(result), ...result };
}

/** The data of the run's report. */
export function pageHere(run: StoredRun): Page {
  return pageOf(run.result, run.setup().plan, [...run.records()]);
}

/** The numbers by which runs of its kind are compared. */
export function figuresHere(run: StoredRun): Metrics {
  const setup = run.setup();
  const reader = kindOf(setup.plan).search.createReader(setup);
  for (const record of run.records()) reader.observe(record);
  return reader.metrics();
}
