/** How `report` rechecks, exports, and compares run folders for every kind of experiment. */
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import papaparse from 'papaparse';
import { comparisonText } from '../../../pkg/cli/report.ts';
import { KIND_NAMES } from '../../../pkg/kinds/kind-lookup.ts';
import { compareRuns } from '../../../pkg/lab/stored/compare.ts';
import { exportShiviz, exportTables, exportTraceEvents } from '../../../pkg/lab/stored/export.ts';
import { recheckStored } from '../../../pkg/lab/stored/recheck.ts';
import { StoredRun } from '../../../pkg/lab/stored/stored-run.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { randomExperimentOfKind } from '../../support/experiments/drawn-experiments.ts';
import { quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { AGREEMENT, configOf, GOSSIP, store } from '../../support/experiments/stored-runs.ts';
import { temporaryFolders } from '../../support/temporary.ts';

type Row = Readonly<Record<string, string>>;

const RELEASED = join(REPO_ROOT, 'test/fixtures/released');

const total = (records: readonly TraceRecord[], field: string): number =>
  records
    .filter(({ kind }) => kind === 'counts')
    .reduce((sum, counts) => sum + Number(counts[field]), 0);

describe('a stored run', () => {
  const folder = temporaryFolders();

  for (const kind of KIND_NAMES) {
    it(`gives the same result when rechecked, and exports valid CSV, ShiViz, and trace event files (${kind})`, async () => {
      for (const seed of quickOrLong([1], [1, 2, 3])) {
        const run = await store(randomExperimentOfKind(kind, seed), seed, folder());
        expect(JSON.parse(JSON.stringify(recheckStored(run)))).to.deep.equal(run.result);
        for (const file of exportTables(run)) expect(rowsIn(file), file).not.to.deep.equal([]);
        demandVectorClocks(exportShiviz(run)[0] ?? '');
        demandTraceEvents(exportTraceEvents(run)[0] ?? '');
        expect(compareRuns(run, run).settings).to.deep.equal([]);
      }
    });
  }

  for (const name of readdirSync(RELEASED)) {
    if (['scripts', 'search', 'sweep'].includes(name)) continue;
    it(`can be rechecked from its trace alone, even if the first release wrote it (${name})`, () => {
      const copy = join(folder(), name);
      cpSync(join(RELEASED, name), copy, { recursive: true });
      writeFileSync(join(copy, 'config.yaml'), 'no experiment at all');
      const run = StoredRun.open(join(copy, 'trace.jsonl'));
      const { verdict, checks } = recheckStored(run);
      expect(verdict).to.equal(run.result.verdict);
      expect(checks.map((check) => check.name)).to.include.members(
        run.result.checks.map((check) => check.name),
      );
      expect(exportTables(run)).not.to.deep.equal([]);
      demandTraceEvents(exportTraceEvents(run)[0] ?? '');
    });
  }

  it('exports one CSV row per message copy, one per node per round, and one per rumor delivery', async () => {
    const run = await store(configOf(AGREEMENT), 1, folder());
    const records = [...run.records()];
    const tables = tablesOf(exportTables(run));
    expect(Object.keys(tables)).to.have.members(['messages', 'rounds', 'events']);
    const { messages = [], rounds = [] } = tables;
    const fate = (name: string): number => messages.filter((row) => row['fate'] === name).length;
    expect(messages.length).to.be.at.least(total(records, 'sent'));
    expect(fate('received') + fate('open')).to.be.at.least(total(records, 'received'));
    expect(fate('dropped')).to.be.above(0);
    const begun = records.filter(({ kind }) => kind === 'round');
    expect(rounds.map(({ node, value }) => [node, Number(value)])).to.deep.equal(
      begun.map(({ node, value }) => [node, value]),
    );

    const gossip = await store(configOf(GOSSIP), 1, folder());
    const { rumors = [] } = tablesOf(exportTables(gossip));
    expect(rumors).to.have.length(6 * 5);
    for (const row of rumors) expect(Number(row['after_ms'])).to.be.at.least(0);
  });

  it('shows the changed setting and its effect on the metrics when compared with another run', async () => {
    const a = await store(configOf(AGREEMENT), 1, folder());
    const changed = { ...AGREEMENT, agreement: { ...AGREEMENT.agreement, epsilon: 1e-6 } };
    const b = await store(configOf(changed), 1, folder());
    const { settings, verdicts, figures } = compareRuns(a, b);
    expect(settings).to.deep.equal([{ name: 'agreement.epsilon', values: [0.001, 1e-6] }]);
    expect(verdicts[0]).to.deep.equal({ name: 'verdict', values: ['pass', 'pass'] });
    const [before, after] = figures.find(({ name }) => name === 'sent')?.values ?? [];
    expect(Number(after)).to.be.above(Number(before));
  });

  /** Stores a run of a protocol whose source code hardcodes `value` as the decision. */
  function decided(value: number): Promise<StoredRun> {
    const here = folder();
    const file = join(here, 'mine.mjs');
    writeFileSync(file, `export default { start(node) { node.decide(${value}); } };`);
    const fields = { experiment: 'protocol', nodes: { count: 2 }, protocol: { file } };
    return store(configOf(fields), 1, here);
  }

  it('shows which code files differ when compared with a run of a modified protocol', async () => {
    const [a, same, b] = [await decided(1), await decided(1), await decided(2)];
    expect(compareRuns(a, same).code).to.deep.equal([]);
    const comparison = compareRuns(a, b);
    expect(comparison).to.deep.include({ settings: [], code: ['protocol.js'] });
    const files = [a, b].map((run) => `${run.folder}/protocol.js`);
    expectMentions(comparisonText(comparison), ...files);
  });
});

function rowsIn(file: string): readonly Row[] {
  const { data, errors } = papaparse.parse<Row>(readFileSync(file, 'utf8').trimEnd(), {
    header: true,
  });
  expect(errors).to.deep.equal([]);
  return data;
}

function tablesOf(files: readonly string[]): Readonly<Record<string, readonly Row[]>> {
  return Object.fromEntries(
    files.map((file) => [/(\w+)\.csv$/.exec(file)?.[1] ?? file, rowsIn(file)]),
  );
}

/** Asserts that a log follows ShiViz's rules for vector clocks. */
function demandVectorClocks(file: string): void {
  const [expression = '', separator, ...lines] = readFileSync(file, 'utf8').trimEnd().split('\n');
  expect(separator).to.equal('');
  const events = lines.map((line) => {
    const { host = '', clock = '' } = new RegExp(`^${expression}$`).exec(line)?.groups ?? {};
    expect(host, line).not.to.equal('');
    return { host, clock: JSON.parse(clock) as Record<string, number> };
  });
  const last = new Map<string, number>();
  for (const { host, clock } of events) {
    expect(clock[host]).to.equal((last.get(host) ?? 0) + 1);
    last.set(host, clock[host] ?? 0);
    // Each event must come after all the events that causally precede it.
    for (const [other, count] of Object.entries(clock)) {
      expect(count).to.be.within(1, last.get(other) ?? 0);
    }
  }
}

interface TraceEvent {
  readonly ph: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: number;
  readonly dur?: number;
  readonly id?: number | string;
}

/**
 * Asserts what trace viewers require: every event has a process, a thread's slices don't overlap, and every flow starts
 * and ends in a slice.
 */
function demandTraceEvents(file: string): void {
  const { traceEvents } = JSON.parse(readFileSync(file, 'utf8')) as { traceEvents: TraceEvent[] };
  const slices = new Map<string, number>();
  const starts = new Set<string>();
  const inOrder = traceEvents.filter(({ ph }) => ph === 'X').toSorted((a, b) => a.ts - b.ts);
  for (const { pid, tid, ts, dur = 0 } of inOrder) {
    const thread = `${pid} ${tid}`;
    expect(ts).to.be.above(slices.get(thread) ?? -1);
    slices.set(thread, ts + dur);
    starts.add(`${thread} ${ts}`);
  }
  const open = new Map<unknown, number>();
  for (const { ph, pid, tid, ts, id } of traceEvents) {
    expect(pid).to.be.above(0);
    if ('sf'.includes(ph)) expect(starts.has(`${pid} ${tid} ${ts}`)).to.equal(true);
    if ('sb'.includes(ph)) open.set(id, (open.get(id) ?? 0) + 1);
    if ('fe'.includes(ph)) open.set(id, (open.get(id) ?? 0) - 1);
  }
  expect([...open.values()].every((count) => count === 0)).to.equal(true);
}
