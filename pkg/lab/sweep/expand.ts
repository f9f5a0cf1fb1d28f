/** The experiments of a sweep: one per combination of values. */
import { LabError } from '../../core/errors.ts';
import { combinationsOf, type Combination, type SweptValue } from '../../config/combinations.ts';
import { withAbsolutePaths } from '../../config/paths.ts';
import { combinationText, combinationProblems, validate } from '../../config/validate.ts';
import { assertPlannable } from '../run.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { metricsOf } from '../../kinds/kind-lookup.ts';

export interface SweepCell {
  /** Its number, from 0, in the order of the file. */
  readonly cell: number;
  readonly values: readonly SweptValue[];
  readonly config: ExperimentConfig;
}

/** A combination that is not a valid experiment, and is left out on request. */
interface SkippedCell extends Omit<SweepCell, 'config'> {
  readonly problem: string;
}

export interface SweepCells {
  /** The combinations that can be run. */
  readonly cells: readonly SweepCell[];
  readonly skipped: readonly SkippedCell[];
}

/**
 * @param config A valid experiment with a sweep.
 * @param folder Paths among its values are relative to this folder.
 * @throws {LabError} `ERR_PROTOCOL` for an invalid combination without `sweep.skipInvalid`, or if all are invalid.
 */
export function expandSweep(config: ExperimentConfig, folder = '.'): SweepCells {
  const cells: SweepCell[] = [];
  const skipped: SkippedCell[] = [];
  for (const [cell, found] of combinationsOf(config).entries()) {
    const { values } = found;
    const own = experimentOf(found, config.name, folder);
    if (typeof own === 'string') skipped.push({ cell, values, problem: own });
    else cells.push({ cell, values, config: own });
  }
  const [first] = skipped;
  if (first === undefined || (config.sweep?.skipInvalid === true && cells.length > 0)) {
    return { cells, skipped };
  }
  const remedy = cells.length > 0 ? '; sweep.skipInvalid: true leaves such combinations out' : '';
  throw new LabError('ERR_PROTOCOL', `with ${combinationText(first)}: ${first.problem}${remedy}`);
}

/** In `runs.jsonl` and `sweep.json`, measures are stored next to these fields. */
const RESERVED_NAMES =
  /^(?:cell|repeat|seed|verdict|exercised|spreads|values|outsideModel|runs|verdicts|vacuous|passShare|failedSeeds|failedChecks|spreadByRound|replay)$/;

/** @returns the experiment of a combination, or the reason why it cannot be run. */
function experimentOf(found: Combination, name: string, folder: string): ExperimentConfig | string {
  const { experiment } = validate(found.data);
  if (experiment === undefined) return combinationProblems(found);
  const config = withAbsolutePaths({ ...experiment, name }, folder);
  try {
    // Only planning shows what the user's code rejects, for example by its `needs`.
    assertPlannable(config);
    const reserved = metricsOf(config).find((metric) => RESERVED_NAMES.test(metric.name));
    return reserved === undefined
      ? config
      : `the measure "${reserved.name}" has the name of a field in a sweep's results; rename it`;
  } catch (error) {
    if (error instanceof LabError) return error.message;
    throw error;
  }
}
