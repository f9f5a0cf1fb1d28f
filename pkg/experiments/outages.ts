/**
 * The periods in which a death or a scheduled fault kept a node from taking part. Checks excuse the node during these
 * periods, and expect the other nodes to notice.
 */
import type { NodeId } from '../core/ids.ts';
import type { ProcessHistory } from '../checkers/process-history.ts';
import type { RunHistory, ScheduledTurn } from '../checkers/run-history.ts';

type AnyHistory = RunHistory<ProcessHistory>;

/** A period in ms since the start of the run; `to` is Infinity if it lasted until the end. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** A period in which a node did not respond, because its process was dead or paused. */
export interface Absence extends Span {
  readonly id: NodeId;
}

/** A period in which a fault affected a group of nodes. */
interface GroupFault extends Span {
  readonly group: ReadonlySet<NodeId>;
  /** The share of messages that the fault affects, and their delay in ms; each is 0 where it does not apply. */
  readonly share: number;
  readonly ms: number;
}

/** The outages of a run. A query with a span asks whether something held at any time within that span. */
export class Outages {
  /** Deaths and pauses, by start time. */
  readonly absences: readonly Absence[];
  readonly #deaths: readonly Absence[];
  /** Groups that were cut off from the other nodes, in at least one direction. */
  readonly #partitions: readonly GroupFault[];
  /** Cut edges, losses and delays. */
  readonly #linkFaults: readonly GroupFault[];
  /** Nodes that were slow, or whose messages were lost or late. */
  readonly #impairments: readonly Absence[];

  constructor(history: AnyHistory) {
    this.#deaths = deathsOf(history);
    const paused = faultPeriodsOf(history, ['pause']).flatMap(absencesOf);
    this.absences = [...this.#deaths, ...paused].toSorted((a, b) => a.from - b.from);
    this.#impairments = faultPeriodsOf(history, [
      'burn',
      'cut',
      'loss',
      'delay',
      'reorder',
    ]).flatMap(absencesOf);
    this.#partitions = [
      ...faultPeriodsOf(history, ['partition']),
      ...unreachablePeriodsOf(history),
    ];
    this.#linkFaults = faultPeriodsOf(history, ['cut', 'loss', 'delay']);
  }

  /**
   * The last time at which a death, pause or partition began or healed. A fault that never healed counts with its
   * start, because no check waits for its end.
   */
  get lastDisruptionAt(): number {
    const lasting = [...this.absences, ...this.#partitions];
    return Math.max(0, ...lasting.map(({ from, to }) => (to === Infinity ? from : to)));
  }

  /** Since when no node has been slow or hard to reach; Infinity if some node was until the end. */
  get unimpairedSince(): number {
    return Math.max(0, ...this.#impairments.map(({ to }) => to));
  }

  /** Whether a node was dead or paused. */
  wasAbsent(id: NodeId, span: Span): boolean {
    return this.absences.some((absence) => absence.id === id && overlaps(absence, span));
  }

  wasDead(id: NodeId, span: Span): boolean {
    return this.#deaths.some((death) => death.id === id && overlaps(death, span));
  }

  /** Whether a node was slow or hard to reach. */
  wasImpaired(id: NodeId, span: Span): boolean {
    return this.#impairments.some((fault) => fault.id === id && overlaps(fault, span));
  }

  /** Whether any nodes were cut off from the others. */
  wasPartitioned(span: Span): boolean {
    return this.#partitions.some((cut) => overlaps(cut, span));
  }

  /** Whether any nodes lost at least `SEVERE_LOSS_SHARE` of their messages, or had a delay of at least `lateMs`. */
  hadSevereLinkFault(span: Span, lateMs: number): boolean {
    return this.#linkFaults.some(
      (fault) => overlaps(fault, span) && (fault.share >= SEVERE_LOSS_SHARE || fault.ms >= lateMs),
    );
  }

  /** Whether two nodes were on different sides of a partition. */
  wereSeparated(a: NodeId, b: NodeId, span: Span): boolean {
    return this.#partitions.some(
      (cut) => cut.group.has(a) !== cut.group.has(b) && overlaps(cut, span),
    );
  }
}

/** A node that loses this share of its messages is indistinguishable from a dead one. */
export const SEVERE_LOSS_SHARE = 0.5;

/** Why the nodes' final views of each other cannot be judged; undefined if two or more survive. */
export function tooFewSurvivors({ nodes }: AnyHistory, periods: Outages): string | undefined {
  const living = [...nodes.keys()].filter((id) => !periods.wasAbsent(id, END_OF_RUN));
  if (living.length > 1) return undefined;
  const who = living.length === 0 ? 'No node' : `Only ${living[0]}`;
  return `${who} survived, so there are no two nodes to compare.`;
}

/** The span that overlaps only what lasted until the end of the run. */
export const END_OF_RUN: Span = { from: Number.MAX_VALUE, to: Infinity };

function overlaps(a: Span, b: Span): boolean {
  return a.from <= b.to && a.to >= b.from;
}

function absencesOf({ group, from, to }: GroupFault): Absence[] {
  return [...group].map((id) => ({ id, from, to }));
}

function deathsOf({ deaths: all, nodes }: AnyHistory): Absence[] {
  const dead = all.filter(({ back }) => !back);
  const crashed = [...nodes.values()].flatMap(({ id, crash }) =>
    crash === undefined || dead.some((death) => death.id === id)
      ? []
      : [{ id, from: crash.at, to: Infinity }],
  );
  return [
    ...dead.map(({ id, at }): Absence => {
      const back = all.find((other) => other.id === id && other.back && other.at >= at);
      return { id, from: at, to: back?.at ?? Infinity };
    }),
    ...crashed,
  ];
}

/**
 * If the master could not reach a node, its host was offline for all others too. A scheduled `burn` does not
 * count: a node must detect its own overload.
 */
function unreachablePeriodsOf(history: AnyHistory): GroupFault[] {
  const busy = faultPeriodsOf(history, ['burn']);
  return history.outages
    .filter((outage) => !busy.some((burn) => burn.group.has(outage.id) && overlaps(burn, outage)))
    .map(({ id, from, to }) => ({ group: new Set([id]), from, to, share: 0, ms: 0 }));
}

/**
 * The scheduled faults of these kinds, each from its start until it healed. Of two identical faults the first is
 * assumed to heal first; together they cover the same time either way.
 */
function faultPeriodsOf({ turns }: AnyHistory, kinds: readonly string[]): GroupFault[] {
  const healed = new Set<ScheduledTurn>();
  return turns.flatMap((begin, index) => {
    const { kind, turn, nodes, at, share = kind === 'cut' ? 1 : 0, ms = 0 } = begin;
    if (turn !== 'begin' || !kinds.includes(kind)) return [];
    const heal = turns.slice(index).find((later) => heals(later, begin) && !healed.has(later));
    if (heal !== undefined) healed.add(heal);
    return [{ group: new Set(nodes), from: at, to: heal?.at ?? Infinity, share, ms }];
  });
}

function heals(later: ScheduledTurn, { kind, nodes }: ScheduledTurn): boolean {
  return later.turn === 'heal' && later.kind === kind && haveSameNodes(later.nodes, nodes);
}

function haveSameNodes(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((id, index) => id === b[index]);
}
