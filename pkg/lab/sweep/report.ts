/** The outcome of a sweep: `sweep.json`, one entry per combination. */
import type { Verdict } from '../../checkers/check.ts';
import type { SweptValue } from '../../config/combinations.ts';
import { metricsOf, outsideModelOf } from '../../kinds/kind-lookup.ts';
import type { Versions } from '../../experiment/common-result.ts';
import type { SpreadAxes } from '../../experiment/search/kind-search.ts';
import { UNSHARDED, shardField, type Shard } from '../shard.ts';
import type { SweepCell, SweepCells } from './expand.ts';
import { intervalOfShare, type Interval } from './intervals.ts';
import type { SweepRun } from './runs-file.ts';
import { countRuns } from './plan.ts';
import { quantilesByRound, summarize, type RoundQuantiles, type Summary } from './stats.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { gapsOfSweep, untriedIn, type Gap } from '../exercised/gaps.ts';
import { addTotals, NO_RUNS, totalsOf, verdictOfRuns, type Totals } from '../exercised/tally.ts';
import { variantOf } from '../search/job.ts';

export interface SweepReport {
  readonly version: 1;
  readonly name: string;
  readonly engine: string;
  /** Run k had this seed + k, in every cell. */
  readonly seed: number;
  readonly repeat: number;
  /** The part of the sweep that was to be done; absent: all of it. */
  readonly shard?: string;
  /** fail if any run failed; pass if all combinations passed, no run is missing, and there are no gaps. */
  readonly verdict: Verdict;
  /** What all runs together have tested. Absent in reports of earlier versions, as are the next three. */
  readonly totals?: Totals;
  /** What the experiments ask for, and happened in no run. */
  readonly gaps?: readonly Gap[];
  readonly untried?: readonly string[];
  /** The settings that each seed chose because the experiment leaves them open. */
  readonly drawn?: readonly string[];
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
  /** How many of the unknown runs only tested too little, if any. */
  readonly vacuous?: number;
  /** The 95 % interval of the share of runs that pass, among those that tested something; null without any. */
  readonly passShare: Interval | null;
  /** Seeds of the runs that failed; at most ten. */
  readonly failedSeeds: readonly number[];
  /** For each check that failed, in how many runs. */
  readonly failedChecks?: Readonly<Record<string, number>>;
  /** How far apart the values were, for each round from 0 that at least half of the runs reached. */
  readonly spreadByRound?: readonly RoundQuantiles[];
  /** Gossip: the axes of `spreadByRound`, which then holds coverage or error. */
  readonly spreadAxes?: SpreadAxes;
  /** Gossip: how many runs ended while a rumor was still spreading, if any. */
  readonly truncatedRuns?: number;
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
      ([name, value]) => !['values', 'failedChecks'].includes(name) && 'mean' in Object(value),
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
  const parts = cells.map((cell) => {
    const own = runs
      .filter((run) => run.cell === cell.cell)
      .toSorted((a, b) => a.repeat - b.repeat);
    const totals = totalsOf(own);
    return { config: cell.config, totals, row: cellReport(cell, own, totals, replay) };
  });
  const totals = parts.map((part) => part.totals).reduce(addTotals, NO_RUNS);
  const failed = totals.tally.fail > 0;
  const isComplete = runs.length === countRuns({ cells, repeat, seed, shard });
  const isJudged = isComplete && !failed;
  const gaps = isJudged ? gapsOfSweep(parts) : [];
  const configs = cells.map((cell) => cell.config);
  // A part may have no run of some combination.
  const passed = parts.every(
    (part) => part.row.runs === 0 || verdictOfRuns(part.totals) === 'pass',
  );
  const drawn = new Set(
    cells
      .flatMap((cell) => variantOf(cell.config, seed)?.sets ?? [])
      .map((set) => set.replace(/=.*/s, '')),
  );
  return {
    version: 1,
    name: config.name,
    engine: config.engine,
    seed,
    repeat,
    ...shardField(shard),
    verdict: failed ? 'fail' : isComplete && passed && gaps.length === 0 ? 'pass' : 'unknown',
    totals,
    gaps,
    untried: isJudged ? untriedIn(totals, configs) : [],
    ...(drawn.size > 0 && { drawn: [...drawn] }),
    cells: parts.map(({ row }) => row),
    skipped: skipped.map(({ cell, values, problem }) => ({
      cell,
      values: byPath(values),
      problem,
    })),
    config,
  };
}

function cellReport(
  cell: SweepCell,
  runs: readonly SweepRun[],
  totals: Totals,
  replay: ReplayText | undefined,
): CellReport {
  const { tally: verdicts, vacuous } = totals;
  const reason = outsideModelOf(cell.config);
  const failed = runs.filter(({ verdict }) => verdict === 'fail');
  const unknown =
    verdictOfRuns(totals) === 'pass' ? [] : runs.filter(({ verdict }) => verdict === 'unknown');
  const open = failed[0] ?? unknown.find((run) => run.vacuous !== true) ?? unknown[0];
  const failedChecks = new Map<string, number>();
  for (const name of failed.flatMap((run) => run.failedChecks ?? []))
    failedChecks.set(name, 1 + (failedChecks.get(name) ?? 0));
  const isGossip = cell.config.experiment === 'gossip';
  const truncatedRuns = runs.filter(({ figures }) => isGossip && figures['truncated'] === 1).length;
  return {
    cell: cell.cell,
    values: byPath(cell.values),
    ...(reason === undefined ? {} : { outsideModel: reason }),
    runs: runs.length,
    verdicts,
    ...(vacuous > 0 && { vacuous }),
    passShare: intervalOfShare(verdicts.pass, runs.length - vacuous) ?? null,
    failedSeeds: failed.map(({ seed }) => seed).slice(0, SEEDS_SHOWN),
    ...(failedChecks.size > 0 && { failedChecks: Object.fromEntries(failedChecks) }),
    ...curveOf(runs),
    ...(truncatedRuns > 0 && { truncatedRuns }),
    ...(open === undefined || replay === undefined ? {} : { replay: replay(cell, open.seed) }),
    figures: Object.fromEntries(
      metricsOf(cell.config).map(({ name }) => [
        name,
        summaryOf(runs.map(({ figures }) => figures[name])),
      ]),
    ),
  };
}

function curveOf(runs: readonly SweepRun[]): Pick<CellReport, 'spreadByRound' | 'spreadAxes'> {
  const spreads = runs.map((run) => run.spreads ?? []);
  if (runs.length === 0 || spreads.some(({ length }) => length === 0)) return {};
  const [axes] = runs
    .flatMap((run) => run.spreadAxes ?? [])
    .toSorted((a, b) => b.at.length - a.at.length);
  // If most rumors die out early, the band must still show how far the others got.
  const spreadByRound = quantilesByRound(spreads, axes?.y === 'coverage' ? 0 : 0.5);
  const spreadAxes = axes && { ...axes, at: axes.at.slice(0, spreadByRound.length) };
  return { spreadByRound, ...(spreadAxes && { spreadAxes }) };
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
