/** Formats sweep results as CSV. `sweep.csv` has one row per combination, and `runs.csv` has one row per run. */
import { metricsOf } from '../../kinds/kind-lookup.ts';
import { csvLine } from '../csv.ts';
import type { Metric } from '../../experiment/search/kind-search.ts';
import type { CellReport, SweepReport } from './report.ts';
import type { SweepRun } from './runs-file.ts';
import type { Summary } from './stats.ts';

interface Column {
  readonly name: string;
  readonly of: (cell: CellReport) => unknown;
}

const STATISTICS = [
  'count',
  'mean',
  'low',
  'high',
  'q05',
  'q25',
  'median',
  'q75',
  'q95',
] as const satisfies readonly (keyof Summary)[];

const LATER_STATISTICS = ['missing', 'meanOfCounted'] as const satisfies readonly (keyof Summary)[];

const COUNT_COLUMNS: readonly Column[] = [
  { name: 'runs', of: ({ runs }) => runs },
  { name: 'pass', of: ({ verdicts }) => verdicts.pass },
  { name: 'fail', of: ({ verdicts }) => verdicts.fail },
  { name: 'unknown', of: ({ verdicts }) => verdicts.unknown },
];

const LAST_COLUMNS: readonly Column[] = [
  { name: 'passShare.low', of: ({ passShare }) => passShare?.[0] },
  { name: 'passShare.high', of: ({ passShare }) => passShare?.[1] },
  { name: 'outsideModel', of: ({ outsideModel }) => outsideModel },
  { name: 'failedSeeds', of: ({ failedSeeds }) => failedSeeds.join(' ') },
  { name: 'replay', of: ({ replay }) => replay },
  { name: 'vacuous', of: ({ vacuous = 0 }) => vacuous },
  { name: 'failedChecks', of: ({ failedChecks = {} }) => Object.keys(failedChecks).join(', ') },
];

/** Lists the columns. New columns go last, because scripts might read the existing ones by position. */
function columnsOf(metrics: readonly Metric[]): readonly Column[] {
  const figures = metrics.filter(({ appended }) => appended !== 'metric');
  const first = figures.filter(({ addedLater, addedLast }) => (addedLater ?? addedLast) !== true);
  const later = figures.filter(({ addedLater }) => addedLater === true);
  const last = figures.filter(({ addedLast }) => addedLast === true);
  return [
    ...COUNT_COLUMNS,
    ...first.flatMap((figure) => summaryColumns(figure, STATISTICS)),
    ...first.flatMap((figure) =>
      summaryColumns(figure, figure.mayLack && !figure.appended ? LATER_STATISTICS : []),
    ),
    ...later.flatMap((figure) => summaryColumns(figure, [...STATISTICS, ...LATER_STATISTICS])),
    ...LAST_COLUMNS,
    ...last.flatMap((figure) => summaryColumns(figure, [...STATISTICS, ...LATER_STATISTICS])),
    ...metrics.flatMap((metric) =>
      metric.appended === undefined
        ? []
        : summaryColumns(metric, [
            ...(metric.appended === 'metric' ? STATISTICS : []),
            ...LATER_STATISTICS,
          ]),
    ),
  ];
}

/** Returns a sweep's metrics, with the appended ones last and only if they apply. */
function listedMetrics({ cells, config }: SweepReport): readonly Metric[] {
  const all = metricsOf(config);
  const isMeasured = ({ name }: Metric): boolean =>
    cells.some(({ figures }) => figures[name] !== null);
  return [
    ...all.filter(({ appended }) => appended !== 'metric'),
    ...all.filter((metric) => metric.appended === 'metric' && isMeasured(metric)),
  ];
}

function summaryColumns(
  { name }: Metric,
  statistics: readonly (keyof Summary)[],
): readonly Column[] {
  return statistics.map((statistic) => ({
    name: `${name}.${statistic}`,
    of: ({ figures }) => figures[name]?.[statistic],
  }));
}

/** Formats `sweep.csv`, including a header row. Numbers keep full precision, and missing values are left empty. */
export function sweepCsv(report: SweepReport): string {
  const { cells } = report;
  const columns = columnsOf(listedMetrics(report));
  const swept = Object.keys(cells[0]?.values ?? {});
  const head = ['cell', ...swept, ...columns.map(({ name }) => name)];
  const lines = cells.map((cell) => [
    cell.cell,
    ...swept.map((name) => cell.values[name]),
    ...columns.map(({ of }) => of(cell) ?? ''),
  ]);
  return [head, ...lines].map(csvLine).join('');
}

/** @param runs The finished runs, in any order. */
export function runsCsv(report: SweepReport, runs: readonly SweepRun[]): string {
  const { cells } = report;
  const metrics = listedMetrics(report).map(({ name }) => name);
  const swept = Object.keys(cells[0]?.values ?? {});
  const valuesOf = new Map(cells.map(({ cell, values }) => [cell, values]));
  const head = ['cell', ...swept, 'seed', 'verdict', 'vacuous', 'failedChecks', ...metrics];
  const lines = runs
    .toSorted((a, b) => a.cell - b.cell || a.repeat - b.repeat)
    .map(({ cell, seed, verdict, vacuous, failedChecks = [], figures }) => [
      cell,
      ...swept.map((name) => valuesOf.get(cell)?.[name]),
      seed,
      verdict,
      vacuous === true,
      failedChecks.join(', '),
      ...metrics.map((name) => figures[name] ?? ''),
    ]);
  return [head, ...lines].map(csvLine).join('');
}
