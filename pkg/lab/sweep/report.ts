/** The outcome of a sweep: `sweep.json`, one entry per combination. */
import type { Verdict } from '../../checkers/check.ts';
import type { SweptValue } from '../../config/combinations.ts';
import { metricsOf, outsideModelOf } from '../../kinds/kind-lookup.ts';
import type { Versions } from '../../experiment/common-result.ts';
import { UNSHARDED, shardField, type Shard } from '../shard.ts';
import type { SweepCell, SweepCells } from './expand.ts';
import { intervalOfShare, type Interval } from './intervals.ts';
import type { SweepRun } from './runs-file.ts';
import { countRuns } from './plan.ts';
import { summarize, type Summary } from './stats.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';

export interface SweepReport {
  readonly version: 1;
  readonly name: string;
  readonly engine: string;
  /** Run k had this seed + k, in every cell. */
  readonly seed: number;
  readonly repeat: number;
  /** The part of the sweep that was to be done; absent: all of it. */
  readonly shard?: string;
  /** fail if any run failed, else unknown if any is unknown or missing, else pass. */
  readonly verdict: Verdict;
  readonly cells: readonly CellReport[];
  /** Combinations that are not valid experiments, left out by `sweep.skipInvalid`. */
  readonly skipped: readonly SkippedReport[];
  readonly config: ExperimentConfig;
  /** The versions of the lab and of Node that ran the sweep. */
  readonly versions?: Versions;
}

type Values = Readonly<Record<string, unknown>>;

interface SkippedReport {
  readonly cell: number;
  readonly values: Values;
  /** Why it is not valid. */
  readonly problem: string;
}

export interface CellReport {
  readonly cell: number;
  /** The values that were varied, by path. */
  readonly values: Values;
  /** Why no guarantee holds here, for combinations outside their model (`agreement.outsideModel`). */
  readonly outsideModel?: string;
  readonly runs: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
  /** The 95 % interval of the share of runs that pass; null without runs. */
  readonly passShare: Interval | null;
  /** Seeds of the runs that failed; at most ten. */
  readonly failedSeeds: readonly number[];
  /** The command that repeats the first run that failed, or else the first that ended unknown. */
  readonly replay?: string;
  /**
   * The statistics of each figure, by name. Runs without a value are `missing`; null means that some run was not
   * measured.
   */
  readonly figures: Readonly<Record<string, Summary | null>>;
}

/** Returns the command that repeats a run of a sweep. */
export type ReplayText = (cell: SweepCell, seed: number) => string;

/** The inverse of `sweepJson`, for a file that the lab has written. */
export function parseSweepJson(text: string): SweepReport {
  type StoredCell = Omit<CellReport, 'figures'> & CellReport['figures'];
  const stored: Omit<SweepReport, 'cells'> & { cells: StoredCell[] } = JSON.parse(text);
  const cells = stored.cells.map((cell) => {
    const summaries = Object.entries<Summary | null>(cell).filter(
      ([name, value]) => name !== 'values' && 'mean' in Object(value),
    );
    return { ...cell, figures: Object.fromEntries(summaries) };
  });
  return { ...stored, cells };
}

/** The report as stored in `sweep.json`, where the figures of a combination stand beside its other fields. */
export function sweepJson(report: SweepReport): object {
  const cells = report.cells.map(({ figures, ...cell }) => ({ ...cell, ...figures }));
  return { ...report, cells };
}

const SEEDS_SHOWN = 10;

/**
 * @param runs In any order; the report does not depend on it.
 * @param shard The part of the sweep that they belong to.
 */
export function reportSweep(
  config: ExperimentConfig,
  seed: number,
  { cells, skipped }: SweepCells,
  runs: readonly SweepRun[],
  replay?: ReplayText,
  shard: Shard = UNSHARDED,
): SweepReport {
  const repeat = config.sweep?.repeat ?? 1;
  const rows = cells.map((cell) => {
    const own = runs.filter((run) => run.cell === cell.cell);
    return cellReport(
      cell,
      own.toSorted((a, b) => a.repeat - b.repeat),
      replay,
    );
  });
  const failed = rows.some(({ verdicts }) => verdicts.fail > 0);
  const passed = rows.reduce((sum, { verdicts }) => sum + verdicts.pass, 0);
  const complete = passed === countRuns({ cells, repeat, seed, shard });
  return {
    version: 1,
    name: config.name,
    engine: config.engine,
    seed,
    repeat,
    ...shardField(shard),
    verdict: failed ? 'fail' : complete ? 'pass' : 'unknown',
    cells: rows,
    skipped: skipped.map(({ cell, values, problem }) => {
      return { cell, values: byPath(values), problem };
    }),
    config,
  };
}

function cellReport(
  cell: SweepCell,
  runs: readonly SweepRun[],
  replay: ReplayText | undefined,
): CellReport {
  const verdicts = { pass: 0, fail: 0, unknown: 0 };
  for (const { verdict } of runs) verdicts[verdict] += 1;
  const reason = outsideModelOf(cell.config);
  const failed = runs.filter(({ verdict }) => verdict === 'fail');
  const [open] = failed.length > 0 ? failed : runs.filter(({ verdict }) => verdict === 'unknown');
  return {
    cell: cell.cell,
    values: byPath(cell.values),
    ...(reason === undefined ? {} : { outsideModel: reason }),
    runs: runs.length,
    verdicts,
    passShare: intervalOfShare(verdicts.pass, runs.length) ?? null,
    failedSeeds: failed.map(({ seed }) => seed).slice(0, SEEDS_SHOWN),
    ...(open === undefined || replay === undefined ? {} : { replay: replay(cell, open.seed) }),
    figures: Object.fromEntries(
      metricsOf(cell.config).map(({ name }) => [
        name,
        summaryOf(runs.map(({ figures }) => figures[name])),
      ]),
    ),
  };
}

function byPath(values: readonly SweptValue[]): Values {
  return Object.fromEntries(values.map(({ name, value }) => [name, value]));
}

/** @param values Null for a run in which the figure has no value; undefined for one that was not measured. */
function summaryOf(values: readonly (number | null | undefined)[]): Summary | null {
  if (values.includes(undefined)) return null;
  const known = values.filter((value) => typeof value === 'number');
  return summarize(known, values.length - known.length) ?? null;
}
