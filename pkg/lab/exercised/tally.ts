/** Totals what the runs in a search or sweep exercised, and derives the overall verdict. */
import * as z from 'zod';
import { type Verdict, warningsField } from '../../checkers/check.ts';
import type { Exercised, FaultCounts, FaultKind } from '../../experiment/common-result.ts';
import type { ConditionsMet } from '../../experiment/search/kind-search.ts';
import { FAULT_KINDS } from './fault-kinds.ts';

/** What a search or sweep keeps from each run. */
export interface RunSummary {
  readonly verdict: Verdict;
  /** Set if the run's verdict is `unknown` only because the run didn't test what it was meant to test. */
  readonly vacuous?: true | undefined;
  /** The first check that was inconclusive, and why. */
  readonly reason?: string | undefined;
  /** The faults and checks that the run tested. Missing from runs stored by older versions of Murmuration. */
  readonly exercised?: Exercised | undefined;
  readonly seen?: ConditionsMet | undefined;
  readonly warnings?: readonly string[] | undefined;
}

/** Run counts. Adding up the totals of all shards gives the same result as an unsharded run. */
export interface Totals {
  /** The number of runs with each verdict. */
  readonly tally: Tally;
  /** How many of the `unknown` runs were vacuous. */
  readonly vacuous: number;
  /** How many runs had each fault, and how many made each check. */
  readonly exercised: Exercised;
  /** The number of runs from older versions of Murmuration, which didn't record what was tested. */
  readonly unreported: number;
  /** The number of runs that met each `sometimes` condition. */
  readonly seen: Counts;
  /** The warnings about user code from any of the runs. */
  readonly warnings?: readonly string[] | undefined;
}

export type Tally = Readonly<Record<Verdict, number>>;

type Counts = Readonly<Record<string, number>>;

const NOTHING: Exercised = { faults: {}, missed: {}, idle: {}, checks: {} };

export const NO_RUNS: Totals = {
  tally: { pass: 0, fail: 0, unknown: 0 },
  vacuous: 0,
  exercised: NOTHING,
  unreported: 0,
  seen: {},
};

export function totalsOf(runs: Iterable<RunSummary>): Totals {
  let totals = NO_RUNS;
  for (const run of runs) totals = addTotals(totals, totalsOfRun(run));
  return totals;
}

function totalsOfRun({ verdict, vacuous, exercised, seen = {}, warnings }: RunSummary): Totals {
  const { faults, ...others } = exercised ?? NOTHING;
  const once = mapFaults((kind) => {
    const counts = faults[kind];
    return counts && countsBy((field) => Math.min(1, counts[field]));
  });
  return {
    tally: { ...NO_RUNS.tally, [verdict]: 1 },
    vacuous: Number(vacuous === true),
    exercised: { faults: once, ...others },
    warnings,
    unreported: Number(exercised === undefined),
    seen: Object.fromEntries(Object.entries(seen).map(([name, was]) => [name, Number(was)])),
  };
}

export function addTotals(a: Totals, b: Totals): Totals {
  const faults = mapFaults((kind) => {
    const [one, other] = [a.exercised.faults[kind], b.exercised.faults[kind]];
    return one && other ? countsBy((field) => one[field] + other[field]) : (one ?? other);
  });
  return {
    tally: {
      pass: a.tally.pass + b.tally.pass,
      fail: a.tally.fail + b.tally.fail,
      unknown: a.tally.unknown + b.tally.unknown,
    },
    vacuous: a.vacuous + b.vacuous,
    exercised: {
      faults,
      missed: addCounts(a.exercised.missed, b.exercised.missed),
      idle: addCounts(a.exercised.idle, b.exercised.idle),
      checks: addCounts(a.exercised.checks, b.exercised.checks),
      ...longestFaults([a.exercised, b.exercised]),
    },
    unreported: a.unreported + b.unreported,
    seen: addCounts(a.seen, b.seen),
    ...warningsField(a.warnings, b.warnings),
  };
}

export function runCount({ tally }: Pick<Totals, 'tally'>): number {
  return tally.pass + tally.fail + tally.unknown;
}

/** Combines the runs' verdicts, ignoring coverage gaps. Vacuous runs are ignored as long as another run passed. */
export function verdictOfRuns({ tally, vacuous }: Pick<Totals, 'tally' | 'vacuous'>): Verdict {
  if (tally.fail > 0) return 'fail';
  return tally.pass > 0 && tally.unknown === vacuous ? 'pass' : 'unknown';
}

type LongestFaults = Pick<Exercised, 'longestOutageMs' | 'longestJumpMs'>;

export function longestFaults(parts: readonly LongestFaults[]): LongestFaults {
  let [outageMs, jumpMs] = [0, 0];
  for (const { longestOutageMs = 0, longestJumpMs = 0 } of parts)
    [outageMs, jumpMs] = [Math.max(outageMs, longestOutageMs), Math.max(jumpMs, longestJumpMs)];
  return {
    ...(outageMs > 0 && { longestOutageMs: Math.round(outageMs) }),
    ...(jumpMs > 0 && { longestJumpMs: jumpMs }),
  };
}

function addCounts(a: Counts, b: Counts): Counts {
  const sums = new Map(Object.entries(a));
  for (const [name, runs] of Object.entries(b)) sums.set(name, (sums.get(name) ?? 0) + runs);
  return Object.fromEntries(sums);
}

function mapFaults(of: (kind: FaultKind) => FaultCounts | undefined): Exercised['faults'] {
  const faults: { [Kind in FaultKind]?: FaultCounts } = {};
  for (const kind of FAULT_KINDS) {
    const counts = of(kind);
    if (counts !== undefined) faults[kind] = counts;
  }
  return faults;
}

function countsBy(of: (field: keyof FaultCounts) => number): FaultCounts {
  return { planned: of('planned'), began: of('began'), effective: of('effective') };
}

const count = z.int().min(0);

/** The schema for `Exercised` values in `search.json` and `runs.jsonl`. */
export const exercisedSchema: z.ZodType<Exercised> = z.object({
  faults: z.record(z.string(), z.object({ planned: count, began: count, effective: count })),
  missed: z.record(z.string(), count),
  idle: z.record(z.string(), count),
  checks: z.record(z.string(), count),
  longestOutageMs: z.number().optional(),
  longestJumpMs: z.number().optional(),
  recoveries: z.object({ unfinished: count, shortestMs: z.number() }).optional(),
});
