/** Helpers for table-driven tests whose small, explicit traces fall just inside or just outside a check's limit. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Judgement, Outcome } from '../../../pkg/checkers/check.ts';
import { configOf } from '../../../pkg/config/load.ts';
import type { JsonObject } from '../../../pkg/core/json.ts';
import type { ExperimentPlan, KindName } from '../../../pkg/experiment/experiment.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { sortRecords, type TraceRecord } from '../../../pkg/trace/record.ts';
import { detailsOf, expectMentions, type Mention } from '../facts.ts';
import { actionOf, Trace } from './records.ts';

/** A trace record without its sequence number. */
export type Line = readonly [node: string, kind: string, fields: JsonObject, at?: number];

/** `skipped` means that the check reports that it doesn't apply, and `absent` means that it isn't listed at all. */
type Expected = Outcome['verdict'] | 'skipped' | 'absent';
export type LimitRow<R> = readonly [want: Expected, when: string, run: R, ...facts: Mention[]];

export function itGivesVerdicts<R>(
  judge: (run: R) => Outcome | undefined,
  rows: readonly LimitRow<R>[],
): void {
  for (const [want, when, run, ...facts] of rows) {
    it(`is "${want}" when ${when}`, () => {
      const found = judge(run);
      const told = found === undefined ? '' : detailsOf(found);
      expect(found?.skipped === true ? 'skipped' : (found?.verdict ?? 'absent'), told).to.equal(
        want,
      );
      if (facts.length > 0) expectMentions(told, ...facts);
    });
  }
}

/** Returns a function that takes a check's name and a table of cases, and declares one test per row. */
export function tablesOf<R, H extends { readonly damage: string | undefined }>(
  historyOf: (run: R) => H,
  judge: (history: H) => Judgement,
): (check: string, rows: readonly LimitRow<R>[]) => void {
  const findingOf = (check: string, run: R): Outcome | undefined => {
    const history = historyOf(run);
    // Make sure that the trace is well formed. A malformed trace makes every check report "unknown", so rows that
    // expect "unknown" would pass by accident.
    expect(history.damage).to.equal(undefined);
    return judge(history).checks.find(({ name }) => name === check);
  };
  return (check, rows) =>
    describe(check, () => itGivesVerdicts((run) => findingOf(check, run), rows));
}

export function plannedAs<K extends KindName>(experiment: K, fields: object): ExperimentPlan<K> {
  const config = configOf({ experiment, engine: 'sim', ...fields }, { folder: '.' });
  return planRun(config, 1).setup.plan as ExperimentPlan<K>;
}

/**
 * Converts `Line` tuples to trace records in time order. If there's no `end` line, appends one for a clean shutdown.
 */
export function recordsOf(lines: readonly Line[]): readonly TraceRecord[] {
  const trace = new Trace();
  const sorted = lines.toSorted((a, b) => (a[3] ?? 0) - (b[3] ?? 0));
  for (const line of sorted) trace.add(...line);
  const runMs = sorted.at(-1)?.[3] ?? 0;
  if (!lines.some(([, kind]) => kind === 'end'))
    trace.add('master', 'end', { orderly: true, runMs }, runMs);
  return sortRecords(trace.records);
}

export const INTERRUPTED: Line = ['master', 'end', { orderly: false }, 1e6];

export const endsAfter = (ms: number): Line => [
  'master',
  'end',
  { orderly: true, runMs: ms, plannedMs: ms },
  ms,
];

export const crashLine = (id: string, at = 0, planned = true): Line => [
  'master',
  'gone',
  { id, planned },
  at,
];

/** Records that the master measured a node's clock with an uncertainty of `errorMs`. */
export const clockError = (id: string, errorMs: number): Line => [
  'master',
  'clocks',
  { offsets: { [id]: { offsetMs: 0, errorMs } } },
];

/** Builds the records for a scheduled fault. Without `to`, the fault lasts until the end of the run. */
export function faultOf(kind: string, id: string, from: number, to?: number): Line[] {
  const fields = { action: actionOf(kind), nodes: [id] };
  const isRestart = kind === 'restart';
  const lines: Line[] = [['master', 'fault', { ...fields, turn: 'begin' }, from]];
  if (isRestart) lines.push(crashLine(id, from));
  if (to !== undefined) lines.push(['master', 'fault', { ...fields, turn: 'heal' }, to]);
  if (to !== undefined && isRestart) lines.push(['master', 'back', { id }, to]);
  return lines;
}

/** Builds a node's final `counts` record. All message counts are zero unless `fields` overrides them. */
export function countsOf(id: string, fields: JsonObject = {}): Line {
  const none = { sent: 0, received: 0, droppedByFault: 0, duplicatedByFault: 0, bytes: 0 };
  return [id, 'counts', { ...none, byKind: {}, peers: {}, ...fields }, 1e5];
}
