/**
 * Metamorphic relations: changes to an experiment or its trace that must either leave the outcome the same or change it
 * in a known way.
 */
import { isDeepStrictEqual as same } from 'node:util';
import { Random } from '../../pkg/core/random.ts';
import { configOf } from '../../pkg/config/load.ts';
import { validate } from '../../pkg/config/validate.ts';
import type { ExperimentPlan, Result } from '../../pkg/experiment/experiment.ts';
import { pageOf } from '../../pkg/lab/report/page.ts';
import { planRun } from '../../pkg/lab/planner.ts';
import { reportOf } from '../../pkg/lab/result.ts';
import type { TraceRecord } from '../../pkg/trace/record.ts';
import { Timeline } from '../../pkg/trace/timeline.ts';
import { simulateResult } from '../support/experiments/simulate-result.ts';
import { compareSentences } from './sentences.ts';
import { Draw, type Entry, type Fields } from './small-experiments.ts';

/** Records whether a relation held, along with the observed values. */
export type Demand = (relation: string, holds: boolean, seen: unknown) => void;

interface Run {
  readonly result: Result;
  readonly records: readonly TraceRecord[];
}

interface Subject extends Run {
  readonly fields: Fields;
  readonly plan: ExperimentPlan;
  readonly draw: Draw;
  readonly demand: Demand;
}

/** Runs an experiment and its variants. */
export async function testRelations(fields: Fields, demand: Demand): Promise<void> {
  const seed = fields.seed ?? 1;
  const config = configOf(fields, { folder: '.' });
  const run = await simulateResult(config, seed);
  const { plan } = planRun(config, seed).setup;
  const subject = {
    ...run,
    fields,
    plan,
    demand,
    draw: new Draw(Random.fromSeed(seed).fork('relations')),
  };
  compareSentences(run.result, pageOf(run.result, plan, run.records).figures, demand);
  damageTrace(subject);
  await changeForm(subject);
  await addHarmlessFaults(subject);
  await moveInputs(subject);
}

const verdicts = ({ checks }: Pick<Result, 'checks'>) =>
  // Ignore the `faults` check, which is the only one affected by a fault that never starts.
  checks.filter(({ name }) => name !== 'faults').map(({ name, verdict }) => `${name} ${verdict}`);
const outcome = (result: Result): unknown =>
  JSON.parse(JSON.stringify({ ...result, config: undefined, name: undefined }));

interface Variant {
  readonly relation: string;
  readonly change: (fields: Fields) => unknown;
  /** Selects the part of the result that must stay the same. */
  readonly view?: (result: Result) => unknown;
  readonly applies?: (run: Run) => boolean;
}

async function compare(
  subject: Subject,
  { relation, change, view = verdicts, applies }: Variant,
): Promise<void> {
  const fields = structuredClone(subject.fields);
  change(fields);
  if (validate(fields).problems.length > 0) return;
  const other = await simulateResult(configOf(fields, { folder: '.' }), fields.seed ?? 1);
  if (applies?.(other) === false) return;
  const [before, after] = [view(subject.result), view(other.result)];
  subject.demand(relation, same(before, after), {
    before,
    after,
    schedule: fields.faults.schedule,
  });
}

function damageTrace({ result, records, plan, draw, demand }: Subject): void {
  const judge = (trace: readonly TraceRecord[]) =>
    reportOf({ plan }, JSON.parse(JSON.stringify(trace)));
  // The `faults` finding compares the run with its configuration, so the trace alone can't reproduce it.
  const checks = result.checks.filter(({ name }) => name !== 'faults');
  demand('the stored trace gives the same checks', same(judge(records).checks, checks), checks);
  const index = draw.random.integer(records.length);
  const record = records[index]!;
  // Don't remove a node's last record. That would look like the normal loss of records in a crash, so the checks might
  // not notice.
  const isLast = !records.slice(index + 1).some(({ node }) => node === record.node);
  if (!isLast) {
    const damaged = records.toSpliced(index, 1);
    pageOf(result, plan, damaged);
    demand(
      'a missing record makes the verdict unknown',
      judge(damaged).verdict === 'unknown',
      record,
    );
  }
  const facts = records.filter(({ kind }) => !['send', 'drop', 'receive'].includes(kind));
  const { node, seq, at, kind, ...rest } = draw.oneOf(...facts.slice(0, 5000));
  const field = draw.oneOf(...Object.keys(rest));
  const malformed = {
    ...rest,
    [field]: draw.oneOf<unknown>(null, 'x', [[]], {}, -1),
    node,
    seq,
    at,
    kind,
  };
  const trace = records.map((other) =>
    other.node === node && other.seq === seq ? (malformed as TraceRecord) : other,
  );
  demand(
    'a malformed record does not throw',
    !throws(() => [judge(trace), pageOf(result, plan, trace)]),
    malformed,
  );
}

function throws(run: () => unknown): boolean {
  try {
    run();
    return false;
  } catch {
    return true;
  }
}

async function changeForm(subject: Subject): Promise<void> {
  const { fields, draw, demand } = subject;
  const level = draw.oneOf('off', 'facts');
  await compare(subject, {
    relation: 'another trace.level',
    change: (f) => (f['trace'] = { level }),
    view: outcome,
  });
  const { nodes } = fields;
  if (!Array.isArray(nodes)) return;
  if ((fields.gossip ?? fields.averaging)?.topology === undefined) {
    await compare(subject, {
      relation: 'nodes in another order',
      change: (f) => (f.nodes = nodes.toReversed()),
      view: outcome,
    });
  }
  const renamed = JSON.parse(JSON.stringify(fields).replaceAll(/"n(\d+)"/g, '"node$1"'));
  const { result } = await simulateResult(configOf(renamed, { folder: '.' }), fields.seed ?? 1);
  demand('names keep their spelling', !/Node\d/.test(result.summary ?? ''), result.summary);
}

async function addHarmlessFaults(subject: Subject): Promise<void> {
  const { fields, result, draw } = subject;
  if (fields.vectors !== undefined || fields.clocks !== undefined) return;
  const { schedule = [] } = fields.faults;
  const [first] = schedule;
  const { runMs } = result.timing;
  const isSameRun = (run: Run): boolean => same(run.result.traffic, result.traffic);
  const add = (relation: string, entry: Entry, applies = isSameRun) =>
    compare(subject, {
      relation,
      change: (f) => (f.faults.schedule = [...schedule, entry]),
      applies,
    });
  const atMs = draw.oneOf((first?.atMs ?? 0) + 50, Math.floor(0.9 * runMs));
  await add('a fault after the end', { fault: 'delay', ms: 5, forMs: 1, atMs: runMs + 5000 });
  await add('a delay of 0 ms', { fault: 'delay', ms: 0, atMs, ...draw.some(0.5, { forMs: 1 }) });
  const isIdle = (run: Run): boolean =>
    isSameRun(run) && Timeline.of(run.records).end?.idleFaults?.includes(schedule.length) === true;
  for (const fault of ['partition', 'pause']) {
    await add(
      `a ${fault} that touches nothing`,
      { fault, nodes: ['n1'], atMs: atMs + 0.5, forMs: draw.oneOf(0.001, 1) },
      isIdle,
    );
  }
  if (first?.forMs === undefined || first.fault === 'restart' || first.fault === 'cut') return;
  const weak = {
    ...(first.share !== undefined && { share: 0 }),
    ...(first.ms !== undefined && { ms: 0 }),
  };
  await add('a fault inside the same fault', { ...first, ...weak, atMs: first.atMs + 1, forMs: 1 });
  // Don't split the fault in two if the schedule has a restart. A restart ends a pause, but the second half of a split
  // pause would pause the node again.
  if (schedule.some(({ fault }) => fault === 'restart')) return;
  const half = Math.floor(first.forMs / 2);
  const halves = [
    { ...first, forMs: half },
    { ...first, atMs: first.atMs + half, forMs: first.forMs - half },
  ];
  await compare(subject, {
    relation: 'a fault in two halves',
    change: (f) => (f.faults.schedule = [...halves, ...schedule.slice(1)]),
    // For a loss fault, compare the runs only if their traffic is the same. Overlapping loss faults consume random
    // numbers in the order they started, so splitting one can change which messages are lost.
    applies: (run) => first.fault !== 'loss' || isSameRun(run),
  });
}

async function moveInputs(subject: Subject): Promise<void> {
  const { agreement, vectors, averaging, clocks } = subject.fields;
  const move = (relation: string, factor: number, shift: number) =>
    compare(subject, {
      relation,
      change(f) {
        const section = f.agreement ?? f.vectors;
        const moved = (x: number): number => x * factor + shift;
        if (section !== undefined) section.epsilon *= factor;
        if (f.vectors !== undefined)
          f.vectors.inputs = f.vectors.inputs.map((point) => point.map(moved));
        if (f.clocks !== undefined) f.clocks.offsetsMs = f.clocks.offsetsMs.map(moved);
        for (const node of Array.isArray(f.nodes) ? f.nodes : [])
          node.input = moved(node.input ?? 0);
      },
    });
  const hasFixedInputs = agreement?.model === 'async-binary' || agreement?.model === 'async-delphi';
  if ((agreement ?? vectors ?? averaging ?? clocks) === undefined || hasFixedInputs) return;
  if (clocks === undefined) await move('scaled inputs', 2 ** 20, 0);
  await move('shifted inputs', 1, 1024);
}
