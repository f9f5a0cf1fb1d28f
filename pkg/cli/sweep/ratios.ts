/** Adds a ratio, such as `sent/nodes.count`, or a setting, such as `f`, to the metrics of a stored sweep. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { combinationsOf } from '../../config/combinations.ts';
import { cellsIn, linesIn } from '../../config/tables/rows.ts';
import { groupBy } from '../../core/maps.ts';
import { INAPPLICABLE_COLUMN } from '../../lab/sweep/csv.ts';
import type { CellReport, SweepReport } from '../../lab/sweep/formats.ts';
import { summarize } from '../../lab/sweep/stats.ts';
import { UsageError } from '../shell/command.ts';
import { fieldsNamed, namesOf, sweptFields } from './swept-fields.ts';
import { parsePath } from '../../config/overrides.ts';
import { valueAt } from '../../experiment/schema/problem.ts';

/** Returns NaN if a run has no value. The run is a row of `runs.csv`. */
type Operand = (cell: CellReport, run: readonly string[]) => number;

/**
 * Summarizes each run's own ratio. Returns the report unchanged if `name` isn't a ratio.
 * @throws {UsageError} if an operand is neither a metric nor a numeric setting.
 */
export function withRatio(report: SweepReport, folder: string, name = ''): SweepReport {
  const [, above, below] = /^([^/]+)\/([^/]+)$/.exec(name) ?? [];
  const metrics = new Set(report.cells.flatMap(({ measured }) => Object.keys(measured)));
  if (above === undefined || below === undefined || metrics.has(name)) return report;
  const file = join(folder, 'runs.csv');
  if (!existsSync(file))
    throw new UsageError(`${name} needs ${file}. Run the sweep again to write it.`);
  const [head = [], ...rows] = linesIn(readFileSync(file, 'utf8')).content.map(({ text }) =>
    cellsIn(text, 'comma'),
  );
  const operandOf = (word: string): Operand => {
    const column = metrics.has(word) ? head.lastIndexOf(word) : -1;
    if (column >= 0) return (_, run) => Number.parseFloat(run[column] ?? '');
    const setting = settingOperand(report, word);
    if (setting !== undefined) return setting;
    throw new UsageError(
      `In ${name}, ${word} isn't a metric or a numeric setting in the experiment file. The metrics are ${[...metrics].join(', ')}.`,
    );
  };
  const [numerator, denominator] = [operandOf(above.trim()), operandOf(below.trim())];
  const isLeftOut = (run: readonly string[]): boolean =>
    (run[head.indexOf(INAPPLICABLE_COLUMN)] ?? '')
      .split(', ')
      .some((metric) => metric === above.trim() || metric === below.trim());
  const runsByCell = groupBy(
    rows.filter((run) => !isLeftOut(run)),
    ([cell]) => Number(cell),
  );
  const cells = report.cells.map((cell) => {
    const ratios = (runsByCell.get(cell.cell) ?? []).map(
      (run) => numerator(cell, run) / denominator(cell, run),
    );
    const known = ratios.filter(Number.isFinite);
    const summary = summarize(known, ratios.length - known.length) ?? null;
    return { ...cell, measured: { ...cell.measured, [name]: summary } };
  });
  return { ...report, cells };
}

/** Adds a numeric setting that isn't swept. Returns the report unchanged if `name` is anything else. */
export function withSetting(report: SweepReport, name = ''): SweepReport {
  const isTaken =
    name === '' ||
    fieldsNamed(sweptFields(report.cells, new Map()), name).length > 0 ||
    report.cells.some(({ measured }) => name in measured);
  const setting = isTaken ? undefined : settingOperand(report, name);
  if (setting === undefined) return report;
  const cells = report.cells.map((cell) => ({
    ...cell,
    measured: { ...cell.measured, [name]: summarize([setting(cell, [])]) ?? null },
  }));
  return { ...report, cells };
}

/** Reads a setting from each combination, because even one that isn't swept can depend on one that is. */
function settingOperand({ config, cells }: SweepReport, word: string): Operand | undefined {
  const swept = sweptFields(cells, new Map()).filter((field) => namesOf(field).includes(word));
  if (swept.length === 1 && swept[0]?.numberOf !== undefined) return swept[0].numberOf;
  const path = parsePath(word) ?? [];
  const values = combinationsOf(config).map(
    ({ data }) => valueAt(data, path) ?? valueAt(data, [config.experiment, ...path]),
  );
  return cells.every(({ cell }) => typeof values[cell] === 'number')
    ? ({ cell }) => Number(values[cell])
    : undefined;
}
