/** The caveats that a sweep figure must show, and the rule for when its title can rank the curves. */
import type { CellReport } from '../../lab/sweep/report.ts';
import type { PlotLayout } from './swept-fields.ts';
import { failedChecksIn } from './table.ts';

/** How many runs must give the same value before we treat it as exact. A few runs often agree by chance. */
const IDENTICAL_RUNS_MIN = 10;

/** A mean and its 95% confidence interval. */
export interface Estimate {
  readonly value: number | null;
  readonly interval: readonly [number, number] | null;
}

/** Returns notes such as `validity failed in 3 of 10`. Empty if no run failed, was inconclusive, or was truncated. */
export function flawsOf(cells: readonly CellReport[]): readonly string[] {
  const sum = (of: (cell: CellReport) => number): number =>
    cells.reduce((total, cell) => total + of(cell), 0);
  const failed = sum(({ verdicts }) => verdicts.fail);
  const [check] = [...failedChecksIn(cells)].find(([, runs]) => runs === failed) ?? [];
  const counts = {
    [check === undefined ? 'failed' : `${check} failed`]: failed,
    truncated: sum(({ truncatedRuns = 0 }) => truncatedRuns),
    // Truncated runs are usually also `unknown`, so don't count them twice. Vacuous runs count as a flaw only if
    // every run of the combination is vacuous.
    unknown: sum(({ verdicts, runs, vacuous = 0, truncatedRuns = 0 }) =>
      Math.max(0, verdicts.unknown - truncatedRuns - (vacuous < runs ? vacuous : 0)),
    ),
  };
  return Object.entries(counts)
    .filter(([, runs]) => runs > 0)
    .map(([what, runs]) => `${what} in ${runs} of ${sum((cell) => cell.runs)}`);
}

function coverageOf({ figures }: CellReport): number {
  return figures['coverage']?.mean ?? 1;
}

/** Returns a note such as `reached 2% to 9% of nodes`. Empty if every rumor reached every node. */
export function coverageNoteOf(cells: readonly CellReport[]): readonly string[] {
  const shares = cells.map(coverageOf);
  if (shares.every((share) => share === 1)) return [];
  // Rounding down keeps 99.99% from reading as 100%.
  const ends = [Math.min(...shares), Math.max(...shares)].map(
    (share) => `${Math.floor(1000 * share + 1e-9) / 10}%`,
  );
  return [`reached ${[...new Set(ends)].join(' to ')} of nodes`];
}

/** The notes go in the curve's name because an exported figure has no caption and may have no title. */
export function withNotes(name: string, notes: readonly string[]): string {
  return notes.length === 0 ? name : `${name} (${notes.join(', ')})`;
}

/** Finds the curve whose error bars are below all the others in every panel. Only fair comparisons count. */
export function lowestCurve(
  { panels, omission }: PlotLayout,
  estimateOf: (cell: CellReport) => Estimate,
  positionOf: (cell: CellReport) => number,
): string | undefined {
  const winners = panels.flatMap(({ curves }) => {
    const bars = curves.flatMap(({ name, cells }) =>
      cells.map((cell) => {
        const { value, interval } = estimateOf(cell);
        const isExact = value !== null && cell.runs >= IDENTICAL_RUNS_MIN;
        const [low, high] = interval ?? (isExact ? [value, value] : [-Infinity, Infinity]);
        return { name, cell, low, high };
      }),
    );
    return bars.map(({ cell }) => {
      const rivals = bars.filter((bar) => positionOf(bar.cell) === positionOf(cell));
      // A rumor that dies out early is fast and cheap, but that doesn't make it better.
      const hasSameCoverage = rivals.every((bar) => coverageOf(bar.cell) === coverageOf(cell));
      if (rivals.length < 2 || !hasSameCoverage || flawsOf([cell]).length > 0) return undefined;
      return rivals.find((bar) => rivals.every((other) => other === bar || bar.high < other.low))
        ?.name;
    });
  });
  return omission === undefined && new Set(winners).size === 1 ? winners[0] : undefined;
}
