/**
 * An independent oracle that checks a protocol run's result against its trace. It imports nothing from `pkg`, so it
 * doesn't rely on Murmuration's own checks. Each finding starts with its category: `verdict` for a wrong verdict,
 * `sentence` for a false statement in the output, or `promise` for a violation of documented behavior.
 */
import type { Drawn } from './draw.ts';
import { EMPTY_NAMES } from '../sentences.ts';

/** A parsed record from `trace.jsonl`, or the parsed contents of `result.json`. */
// oxlint-disable-next-line typescript/no-explicit-any
export type Data = any;

export function judgeRun(drawn: Drawn, result: Data, records: readonly Data[]): readonly string[] {
  const run = new JudgedRun(drawn, result, records);
  return [...run.wrongVerdicts(), ...run.wrongSentences(), ...run.brokenPromises()];
}

interface Operation {
  readonly name: string;
  readonly args: { readonly key: string; readonly value?: unknown };
  readonly from: number;
  readonly to: number;
  readonly value?: unknown;
}

class JudgedRun {
  readonly #drawn: Drawn;
  readonly #result: Data;
  readonly #records: readonly Data[];
  readonly #operations: readonly Operation[];

  constructor(drawn: Drawn, result: Data, records: readonly Data[]) {
    this.#drawn = drawn;
    this.#result = result;
    this.#records = records;
    const answers = new Map(
      this.#of('answer')
        .toReversed()
        .map((answer) => [answer.id, answer]),
    );
    this.#operations = this.#of('request').map(({ id, name, args, at }) => ({
      name,
      args,
      from: at,
      to: answers.get(id)?.at ?? Infinity,
      value: answers.get(id)?.value,
    }));
  }

  *wrongVerdicts(): Generator<string> {
    const { file, settings } = this.#drawn.protocol;
    const { verdict, checks } = this.#result;
    const failed = checks.filter((it: Data) => it.verdict === 'fail').map((it: Data) => it.name);
    const decisions = this.#of('decide');
    const isSplit = new Set(decisions.map(({ value }) => value)).size > 1;
    const isChanged = decisions.some((a) =>
      decisions.some((b) => a.node === b.node && a.value !== b.value),
    );
    const isStale = /register|primary/.test(file) && !isLinearizable(this.#operations);
    if (!settings.bug && (isSplit || isStale)) throw new Error(`${file} is wrong without its bug`);
    if (failed.length > 0 && !settings.bug) yield `verdict: a right protocol fails ${failed[0]}`;
    if (failed.includes('accounting')) yield 'verdict: accounting fails';
    if (isSplit && verdict !== 'fail') yield `verdict: two decisions, ${verdict}`;
    if (isChanged !== failed.includes('integrity')) yield 'verdict: integrity';
    if (isStale !== failed.includes('linearizable')) yield 'verdict: linearizable';
    if (verdict !== 'pass') return;
    if (this.#result.config.faults.schedule.length > 0 && this.#begun.length === 0)
      yield 'verdict: passed before any fault began';
    if (this.#unsent.length > 0) yield 'verdict: passed with requests that were never sent';
    const isTimed = 'settleMs' in this.#drawn.protocol || 'forMs' in this.#drawn.protocol;
    const undecided = this.#result.nodes.filter(
      ({ id, fate }: Data) => fate === 'correct' && !decisions.some(({ node }) => node === id),
    );
    if (!isTimed && /synod|vouch/.test(file) && undecided.length > 0)
      yield 'verdict: passed without all decisions';
  }

  *wrongSentences(): Generator<string> {
    const { summary, checks, nodes, exercised, config } = this.#result;
    const text = JSON.stringify([summary, checks]);
    const values = new Set(this.#of('decide').map(({ value }) => value));
    if (values.size > 1 && /nodes decided [^ ]+$/.test(summary))
      yield 'sentence: all decided the same';
    for (const { id, fate } of nodes) {
      const last = this.#records.findLast(
        (it) => it.id === id && ['gone', 'back'].includes(it.kind),
      );
      if ((last?.kind === 'gone') !== (fate === 'crashed')) yield 'sentence: the fate of a node';
    }
    const said = /(?:All )?(\d+)(?: of \d+)? requests got a response[,.]/.exec(text);
    if (said && Number(said[1]) !== this.#operations.filter(({ to }) => to < Infinity).length)
      yield 'sentence: the number of answers';
    if (text.includes('exceeds its fault budget')) yield 'sentence: exceeds its budget';
    if (/NaN|undefined|Infinity/.test(text) || EMPTY_NAMES.test(text))
      yield 'sentence: a gap in the text';
    for (const kind of ['crash', 'restart', 'pause', 'partition', 'split', 'clock']) {
      const entries = this.#begun.filter(
        ({ entry }) => config.faults.schedule[entry].fault === kind,
      );
      // A crash of a node that hasn't joined begins, but lists no nodes.
      const began = ['crash', 'restart'].includes(kind)
        ? entries.reduce((sum, entry) => sum + Math.max(1, entry.nodes.length), 0) +
          (kind === 'crash' ? this.#of('crash').length : 0)
        : entries.length;
      if (began !== (exercised.faults[kind]?.began ?? 0)) yield `sentence: how often ${kind} began`;
    }
    if ((exercised.faults.restart?.effective ?? 0) !== this.#of('back').length)
      yield 'sentence: how many restarts brought a node back';
    const drops = this.#of('drop');
    const isInside = (kind: string, { node, to, at }: Data): boolean =>
      this.#outages.some(
        (it) => it.kind === kind && it.from <= at && at <= it.to && it.separates(node, to),
      );
    const effective = (...kinds: string[]): boolean =>
      kinds.some((kind) => exercised.faults[kind]?.effective > 0);
    if (effective('partition', 'split') && !drops.some((it) => isInside('partition', it)))
      yield 'sentence: a partition had an effect';
    if (effective('cut') && !drops.some((it) => isInside('cut', it)))
      yield 'sentence: a cut had an effect';
    if (!this.#drawn.network.loss && drops.length > 0 && !effective('partition', 'split', 'cut'))
      yield 'sentence: no partition had an effect';
    const isExplained = (drop: Data): boolean =>
      isInside('partition', drop) || isInside('cut', drop);
    if (effective('loss') ? drops.length === 0 : !drops.every(isExplained))
      yield 'sentence: lost messages';
  }

  *brokenPromises(): Generator<string> {
    const { protocol, faults } = this.#drawn;
    const [{ runMs, orderly }] = this.#of('end');
    const changes = this.#records.filter(
      ({ kind, over }) => ['fault', 'gone', 'back', 'request'].includes(kind) && over !== true,
    );
    const lastMs = Math.max(0, ...changes.map(({ at }) => at));
    const scheduled: readonly Data[] = this.#result.config.faults.schedule;
    if (protocol.settleMs !== undefined && orderly) {
      if (Math.abs(lastMs + protocol.settleMs - runMs) > 0.01) yield 'promise: settleMs of calm';
      if (this.#begun.length < scheduled.length) yield 'promise: settleMs waits for all faults';
    }
    const countOf = (entries: readonly Data[], kind: string): number =>
      entries.filter(({ fault }) => fault === kind).length;
    for (const [field, kind] of [
      ['restarts', 'restart'],
      ['pauses', 'pause'],
      ['crashes', 'crash'],
    ] as const) {
      const drawn = countOf(scheduled, kind) - countOf(faults.schedule ?? [], kind);
      // Don't expect random crashes if the crashes listed in the experiment file already use up the fault budget f.
      const isSpent =
        kind === 'crash' &&
        (faults.plan?.length ?? 0) + countOf(faults.schedule ?? [], kind) >= protocol.f;
      const named = Number(faults.random[field]);
      // A restart is left out if its node is about to crash permanently.
      const isCutShort = kind === 'restart' && 'crashes' in faults.random && drawn < named;
      if (field in faults.random && !isSpent && !isCutShort && drawn !== named)
        yield `promise: as many ${field} as named`;
    }
    const isFitted = !('forMs' in faults.random) && faults.schedule === undefined;
    // Skip this check if nodes crash at random. Faults are scheduled to fit a trial run whose crashes differ, so the
    // real run may end before any fault starts.
    if (isFitted && faults.crash === undefined && scheduled.length > 0 && this.#begun.length === 0)
      yield 'promise: random faults fall inside the run';
    const dead = this.#result.nodes.filter(
      ({ id, fate }: Data) =>
        fate === 'byzantine' || (fate === 'crashed' && this.#lastKill(id) !== 'restart'),
    );
    if (dead.length > protocol.f) yield 'promise: at most f nodes fail permanently';
    const isRevived = this.#of('back').some(({ id, at }) =>
      this.#records.some(
        (it) =>
          it.at < at &&
          (it.kind === 'crash'
            ? it.node === id
            : it.action?.kind === 'crash' && it.nodes.includes(id)),
      ),
    );
    if (isRevived) yield 'promise: a crash is permanent';
  }

  #of(kind: string): readonly Data[] {
    return this.#records.filter((record) => record.kind === kind);
  }

  get #begun(): readonly Data[] {
    return this.#of('fault').filter(({ turn }) => turn === 'begin');
  }

  /** The partitions and the cut links. */
  get #outages() {
    const heals = this.#of('fault').filter(({ turn }) => turn === 'heal');
    return this.#begun
      .filter(({ action }) => ['partition', 'cut'].includes(action.kind))
      .map(({ at, entry, nodes, action: { kind, edges } }) => ({
        kind,
        from: at,
        to: heals.find((it) => it.entry === entry)?.at ?? Infinity,
        separates: (sender: string, receiver: string): boolean =>
          kind === 'cut'
            ? edges.some(([from, to]: Data) => from === sender && to === receiver)
            : nodes.includes(sender) !== nodes.includes(receiver),
      }));
  }

  #lastKill(id: string): string | undefined {
    return this.#begun.findLast(
      ({ action, nodes }) => ['crash', 'restart'].includes(action.kind) && nodes.includes(id),
    )?.action.kind;
  }

  /**
   * The requests that never reached a node, excluding those lost to a crash. A client that waits for each response can
   * lose one request each time its node restarts.
   */
  get #unsent(): readonly Data[] {
    const sent = new Set(this.#of('request').map(({ id }) => id));
    const times = (kind: string, node: string): number =>
      this.#of(kind).filter(({ id }) => id === node).length;
    const unsent = this.#records[0].plan.requests.filter(({ id }: Data) => !sent.has(id));
    return unsent.filter(({ node, client }: Data) => {
      const deaths = times('gone', node);
      if (client === undefined || deaths > times('back', node)) return deaths === 0;
      return unsent.filter((other: Data) => other.client === client).length > deaths;
    });
  }
}

/** Each value is written only once, so the zone test of Gibbons and Korach (1997) decides linearizability. */
function isLinearizable(operations: readonly Operation[]): boolean {
  return [...new Set(operations.map(({ args }) => args.key))].every((key) => {
    const own = operations.filter(({ args }) => args.key === key);
    const initial = { name: 'write', args: { key, value: null }, from: -2, to: -1 };
    const writes = [initial, ...own.filter(({ name }) => name === 'write')];
    const reads = own.filter(({ name, to }) => name === 'read' && to < Infinity);
    const isWritten = (read: Operation): boolean =>
      writes.some(({ args, from }) => args.value === read.value && from <= read.to);
    const zones = writes.map((write) => {
      const cluster = [write, ...reads.filter(({ value }) => value === write.args.value)];
      return {
        end: Math.min(...cluster.map(({ to }) => to)),
        begin: Math.max(...cluster.map(({ from }) => from)),
      };
    });
    return (
      reads.every(isWritten) &&
      zones.every((a) => zones.every((b) => a === b || !(a.end < b.begin && b.end < a.begin)))
    );
  });
}

/** Whether a result is inconclusive only because no fault started, no Byzantine node misbehaved, or no node responded. */
function testedNothing({ verdict, checks, answers }: Data): boolean {
  const idle = ['faults', 'lies', ...(answers === 0 ? ['termination', 'linearizable'] : [])];
  const open = checks.filter((it: Data) => it.verdict !== 'pass');
  return verdict === 'unknown' && open.every(({ name }: Data) => idle.includes(name));
}

/**
 * Checks the summary of a simulation test or sweep against individual runs with the same seeds.
 * @param said The summary to check, with the `verdict`, `tally`, and `exercised` fields of `search.json`.
 */
export function judgeMany(drawn: Drawn, said: Data, results: readonly Data[]): readonly string[] {
  const found: string[] = [];
  const runsWith = (holds: (result: Data) => boolean): number => results.filter(holds).length;
  for (const verdict of ['pass', 'fail', 'unknown'])
    if (said.tally[verdict] !== runsWith((it) => it.verdict === verdict))
      found.push(`sentence: runs that ${verdict}`);
  const planned = new Set(results.flatMap(({ exercised }) => Object.keys(exercised.faults)));
  const runsOf = (kind: string): number =>
    runsWith((it) => it.exercised.faults[kind]?.effective > 0);
  for (const kind of planned)
    if (said.exercised.faults[kind]?.effective !== runsOf(kind))
      found.push(`sentence: runs with ${kind}`);
  const asked = [
    ...planned,
    ...(drawn.faults.crash === undefined ? [] : ['crash']),
    ...('churn' in drawn.faults.random ? ['restart'] : []),
  ];
  const entries = [
    ...(drawn.faults.schedule ?? []).map((_, i) => `faults.schedule[${i}]`),
    ...(drawn.faults.plan ?? []).map((_, i) => `faults.plan[${i}]`),
  ];
  const isTested =
    asked.every((kind) => runsOf(kind) > 0) &&
    entries.every(
      (path) => runsWith((it) => !(path in it.exercised.missed || path in it.exercised.idle)) > 0,
    ) &&
    (!('load' in drawn.protocol) || runsWith((it) => it.answers > 0) > 0);
  const isSure =
    runsWith((it) => it.verdict === 'pass') > 0 &&
    results.every((it) => it.verdict === 'pass' || testedNothing(it));
  const right =
    runsWith((it) => it.verdict === 'fail') > 0 ? 'fail' : isSure && isTested ? 'pass' : 'unknown';
  if (said.verdict !== right) found.push(`verdict: ${said.verdict} instead of ${right}`);
  return found;
}
