/**
 * A clock synchronization run read from its trace, and the skew between its clocks. Each fact gives a node's
 * hardware and logical clock at the record's `at`, which in the simulator is true time. A hardware clock is
 * linear between two facts, so the trace determines every clock at every instant.
 */
import { roundBounds, type RoundBound } from '../../agreement/clocks/bounds.ts';
import type { ClocksPlan } from '../../agreement/clocks/plan.ts';
import type { NodeId } from '../../core/ids.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { countOf, heardOf } from '../../checkers/fields.ts';
import { ProcessHistory } from '../../checkers/process-history.ts';
import { RunHistory } from '../../checkers/run-history.ts';

/** The tolerance for values derived from a few trace times, which are rounded to microseconds. */
export const SLACK_MS = 0.005;

/** The two clocks of a node at the time of one fact, in ms. */
interface ClockMark {
  readonly at: number;
  /** The reading of the hardware clock. */
  readonly local: number;
  /** The reading of the logical clock; after the correction, if the fact is one. */
  readonly value: number;
  /** How far the fact moved the logical clock; 0 unless it is a correction. */
  readonly by: number;
}

/** A correction, with the estimates that it was computed from. */
export interface Adjustment extends ClockMark {
  readonly heard: readonly (readonly [NodeId, number])[];
}

export class ClockNodeHistory extends ProcessHistory {
  /** One reading per fact, in order. */
  readonly marks: ClockMark[] = [];
  /** By round: the reading at the start of the round. */
  readonly rounds: ClockMark[] = [];
  /** By round: the correction made in the round. */
  readonly adjustments: Adjustment[] = [];

  /** How far the logical clock is ahead of the hardware clock at the end, in ms; undefined if unknown. */
  get correction(): number | undefined {
    const last = this.marks.at(-1);
    return last === undefined ? undefined : last.value - last.local;
  }

  /**
   * The value of the logical clock at a true time; undefined before the first fact and after the last.
   * @param after Whether to include a correction made at exactly this time.
   */
  clockAt(at: number, after: boolean): number | undefined {
    const next = this.#marksUpTo(at, after);
    const [before, behind] = [this.marks[next - 1], this.marks[next]];
    if (before === undefined) return undefined;
    if (before.at === at) return before.value;
    if (behind === undefined) return undefined;
    const rate = (behind.local - before.local) / (behind.at - before.at);
    return before.value + (at - before.at) * rate;
  }

  /** Counts the readings before a time, and with `inclusive` those at that time too. O(log n). */
  #marksUpTo(at: number, inclusive: boolean): number {
    let [low, high] = [0, this.marks.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const time = this.marks[middle]?.at ?? Infinity;
      if (time < at || (inclusive && time === at)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  protected override read(record: TraceRecord): boolean {
    const { kind, at } = record;
    if (kind !== 'clock' && kind !== 'round' && kind !== 'adjust') return true;
    const [local, value] = [numberOf(record['local']), numberOf(record['value'])];
    if (local === undefined || value === undefined) return false;
    const by = kind === 'adjust' ? numberOf(record['by']) : 0;
    if (by === undefined) return false;
    const mark = { at, local, value, by };
    this.marks.push(mark);
    if (kind === 'clock') return this.marks.length === 1;
    const round = countOf(record['round']);
    if (kind === 'round') return round === this.rounds.push(mark) - 1;
    const heard = heardOf(record['heard'])?.flatMap(([from, json]) => {
      const estimate = numberOf(json);
      return estimate === undefined ? [] : [[from, estimate] as const];
    });
    if (heard === undefined) return false;
    return round === this.adjustments.push({ ...mark, heard }) - 1;
  }
}

export class ClocksHistory extends RunHistory<ClockNodeHistory> {
  readonly plan: ClocksPlan;
  /** The proven bounds, by round. */
  readonly bounds: readonly RoundBound[];

  constructor(plan: ClocksPlan) {
    super(plan.ids.map((id) => new ClockNodeHistory(id)));
    this.plan = plan;
    this.bounds = roundBounds(plan, plan.rounds);
  }

  static of(plan: ClocksPlan, records: Iterable<TraceRecord>): ClocksHistory {
    const history = new ClocksHistory(plan);
    for (const record of records) history.observe(record);
    return history;
  }

  /** The nodes that the guarantees cover: neither dead nor two-faced. */
  get correct(): readonly ClockNodeHistory[] {
    return [...this.nodes.values()].filter(
      ({ id, dead }) => !dead && !this.plan.liars.includes(id),
    );
  }
}

function numberOf(field: unknown): number | undefined {
  return typeof field === 'number' && Number.isFinite(field) ? field : undefined;
}

/** The largest difference between two clocks at one instant. */
export interface Skew {
  readonly ms: number;
  readonly at: number;
  readonly ahead: NodeId;
  readonly behind: NodeId;
}

/** The true times at which the first and the last correct clock started a round. */
interface RoundSpan {
  readonly first: number;
  readonly last: number;
}

/**
 * The start of each round that all correct nodes reached, from round 0. A complete run of R rounds has R + 1 spans,
 * because the last round ends where round R would start.
 */
export function roundSpans({ correct, plan }: ClocksHistory): readonly RoundSpan[] {
  const reached = Math.min(plan.rounds + 1, ...correct.map(({ rounds }) => rounds.length));
  if (correct.length === 0) return [];
  return Array.from({ length: reached }, (_, round) => {
    const times = correct.flatMap(({ rounds }) => rounds[round]?.at ?? []);
    return { first: Math.min(...times), last: Math.max(...times) };
  });
}

/**
 * The largest skew at any instant of each round. A round lasts from when the first correct clock starts it until the
 * first correct clock starts the next, so no instant is left out. Clocks are linear between facts, so their difference
 * is largest just before or just after a fact.
 */
export function roundSkews(history: ClocksHistory): readonly Skew[] {
  const { correct } = history;
  const starts = roundSpans(history).map(({ first }) => first);
  const instants = correct.flatMap(({ marks }) => marks.map(({ at }) => at));
  instants.sort((a, b) => a - b);
  const worst: Skew[] = [];
  for (const [round, until] of starts.slice(1).entries()) {
    const skew = greatest(correct, between(instants, starts[round] ?? until, until));
    if (skew === undefined) break;
    worst.push(skew);
  }
  return worst;
}

function between(sorted: readonly number[], from: number, until: number): readonly number[] {
  const start = sorted.indexOf(from);
  return sorted.slice(start, sorted.lastIndexOf(until) + 1);
}

function greatest(
  nodes: readonly ClockNodeHistory[],
  instants: readonly number[],
): Skew | undefined {
  let worst: Skew | undefined;
  for (const at of instants) {
    for (const after of [false, true]) {
      const skew = skewAt(nodes, at, after);
      if (skew !== undefined && (worst === undefined || skew.ms > worst.ms)) worst = skew;
    }
  }
  return worst;
}

function skewAt(nodes: readonly ClockNodeHistory[], at: number, after: boolean): Skew | undefined {
  let ahead: { readonly id: NodeId; readonly shows: number } | undefined;
  let behind = ahead;
  for (const node of nodes) {
    const shows = node.clockAt(at, after);
    if (shows === undefined) return undefined;
    const { id } = node;
    if (ahead === undefined || shows > ahead.shows) ahead = { id, shows };
    if (behind === undefined || shows < behind.shows) behind = { id, shows };
  }
  if (ahead === undefined || behind === undefined) return undefined;
  return { ms: ahead.shows - behind.shows, at, ahead: ahead.id, behind: behind.id };
}
