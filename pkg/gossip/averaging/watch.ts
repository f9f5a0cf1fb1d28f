/**
 * Watches averaging on a graph, where the number of cycles is not known in advance. It is over when all
 * estimates are near enough; or, if nodes decide by themselves, when no undecided node can receive anything any
 * more; or when the graph has fallen into parts that have each settled; or when nothing moves.
 */
import type { Fact } from '../../core/process.ts';
import { isWritten } from '../../core/sparse-steps.ts';
import type { Graph } from '../../topology/graph.ts';
import type { AveragingPlan } from '../plan.ts';
import { separateParts } from './separate-parts.ts';

/** Up to this many cycles, each one is recorded (`isWritten`). */
const DENSE_CYCLES = 512;

/** So little, as a share of the largest estimate, is a rounding error. */
const ROUNDING_NOISE = 1e-14;

/** For fewer cycles, estimates may stand still by chance. */
const STALL_CYCLES_MIN = 256;

/** What a node holds. */
export interface Holding {
  /** Its estimate of the mean, or its decision. */
  readonly value: number;
  readonly mass: number;
  readonly weight: number;
}

export interface MonitorOptions {
  readonly plan: AveragingPlan;
  /** Until then, faults of the schedule may keep nodes apart. */
  readonly healedMs: number;
  /** By number; they change as the nodes do. */
  readonly nodes: readonly Holding[];
  /** Absent: all speak to all. */
  readonly graph: Graph | undefined;
  readonly isDead: (node: number) => boolean;
  /** Whether an edge is cut to the end of the run. */
  readonly isCut: (from: number, to: number) => boolean;
}

export class AveragingWatch {
  readonly #options: MonitorOptions;
  /** How near to the mean is near enough. */
  #allowedError = 0;
  #nearAfter: number | undefined;
  /** The estimates when the cycle was last a power of 2. */
  #previousEstimates: readonly number[] = [];
  /** Nodes that decided by themselves, with the cycle. */
  readonly #decisions = new Map<number, number>();
  #isOver = false;

  constructor(options: MonitorOptions) {
    this.#options = options;
  }

  /** Averaging is over. */
  get isOver(): boolean {
    return this.#isOver;
  }

  decided(node: number, cycle: number): void {
    this.#decisions.set(node, cycle);
  }

  /**
   * Looks at all nodes after a cycle, at first before the first one.
   * @returns undefined for cycles that are not written down, as there may be a million.
   */
  look(cycle: number): Fact | undefined {
    const { plan } = this.#options;
    const living = this.#living;
    if (living.length === 0) return undefined;
    const estimates = estimatesOf(living);
    if (cycle === 0) this.#allowedError = plan.tolerance * (estimates.most - estimates.least);
    const isNear = estimates.distance <= this.#allowedError;
    const isFirstNear = isNear && this.#nearAfter === undefined;
    if (isFirstNear) this.#nearAfter = cycle;
    const isDue = isWritten(cycle, DENSE_CYCLES);
    const isDone = plan.stop === undefined ? isNear : !this.#hasUndecidedEdge();
    this.#isOver = cycle > 0 && (isDone || cycle >= plan.cycles || this.#isStuck(cycle, living));
    if (!isFirstNear && !this.#isOver && !isDue) return undefined;
    return { kind: 'averages', cycle, nodes: living.length, ...estimates };
  }

  /** What came of it. */
  end(): Fact {
    const { nodes, isDead } = this.#options;
    const limit = limitOf(this.#living);
    const decisions = [...this.#decisions]
      .filter(([node]) => !isDead(node))
      .map(([node, cycle]) => ({ cycle, value: nodes[node]?.value ?? limit }));
    return {
      kind: 'settled',
      parts: this.#components.length,
      nearAfter: this.#nearAfter ?? null,
      ...summarizeDecisions(decisions, limit),
    };
  }

  get #living(): readonly Holding[] {
    const { nodes, isDead } = this.#options;
    return nodes.filter((_, node) => !isDead(node));
  }

  /** More cycles would not help. This takes a search of the graph, so it is asked only at powers of 2. */
  #isStuck(cycle: number, living: readonly Holding[]): boolean {
    const { plan, healedMs } = this.#options;
    if (!Number.isInteger(Math.log2(cycle)) || cycle * plan.cycleMs < healedMs) return false;
    if (cycle >= STALL_CYCLES_MIN && this.#hasStalled(living)) return true;
    return (
      plan.stop === undefined &&
      this.#components.every((part) => estimatesOf(part).distance <= this.#allowedError)
    );
  }

  /** No estimate has moved since the last time, but for rounding. */
  #hasStalled(living: readonly Holding[]): boolean {
    const values = living.map(({ value }) => value);
    const largest = values.reduce((most, value) => Math.max(most, Math.abs(value)), 0);
    const before = this.#previousEstimates;
    this.#previousEstimates = values;
    const noise = ROUNDING_NOISE * (this.#allowedError + largest);
    return (
      values.length === before.length &&
      values.every((value, i) => Math.abs(value - (before[i] ?? Infinity)) <= noise)
    );
  }

  /** The living nodes, in parts between which there is no path. */
  get #components(): readonly (readonly Holding[])[] {
    const { graph, nodes, plan } = this.#options;
    if (graph === undefined) return [this.#living];
    const parts = separateParts(graph, plan.protocol, this.#options);
    return parts.map((part) => part.flatMap((node) => nodes[node] ?? []));
  }

  /** Whether a node that has not decided can still hear something, which comes only from others like it. */
  #hasUndecidedEdge(): boolean {
    const { graph, nodes, isDead, isCut } = this.#options;
    const isUndecided = (node: number): boolean => !this.#decisions.has(node) && !isDead(node);
    if (graph === undefined) return [...nodes.keys()].filter(isUndecided).length > 1;
    return graph.some(
      (neighbours, from) =>
        isUndecided(from) && neighbours.some((to) => isUndecided(to) && !isCut(from, to)),
    );
  }
}

/** What the nodes decided by themselves; null if none did. */
export interface Decisions {
  readonly decided: number;
  /** The first and the last cycle in which a node decided. */
  readonly first: number | null;
  readonly last: number | null;
  /** How far the decisions are from the mean. */
  readonly median: number | null;
  readonly largest: number | null;
}

export function summarizeDecisions(
  decisions: readonly { readonly cycle: number; readonly value: number }[],
  mean: number,
): Decisions {
  const cycles = decisions.map(({ cycle }) => cycle).toSorted((a, b) => a - b);
  const errors = decisions.map(({ value }) => Math.abs(value - mean)).toSorted((a, b) => a - b);
  return {
    decided: decisions.length,
    first: cycles[0] ?? null,
    last: cycles.at(-1) ?? null,
    median: errors[Math.floor(errors.length / 2)] ?? null,
    largest: errors.at(-1) ?? null,
  };
}

function limitOf(nodes: readonly Holding[]): number {
  let [mass, weight] = [0, 0];
  for (const node of nodes) {
    mass += node.mass;
    weight += node.weight;
  }
  return mass / weight;
}

interface Estimates {
  readonly mean: number;
  readonly variance: number;
  readonly least: number;
  readonly most: number;
  /** The largest distance from where they will settle. */
  readonly distance: number;
  /** The mean square of mass - weight x mean: of this theory speaks, and with equal weights it is the variance. */
  readonly imbalance: number;
}

function estimatesOf(nodes: readonly Holding[]): Estimates {
  const limit = limitOf(nodes);
  const mean = nodes.reduce((sum, { value }) => sum + value, 0) / nodes.length;
  let [distance, squares, imbalance, least, most] = [0, 0, 0, Infinity, -Infinity];
  for (const { value, mass, weight } of nodes) {
    distance = Math.max(distance, Math.abs(value - limit));
    squares += (value - mean) ** 2;
    imbalance += (mass - weight * limit) ** 2;
    least = Math.min(least, value);
    most = Math.max(most, value);
  }
  const n = nodes.length;
  return { mean, variance: squares / n, least, most, distance, imbalance: imbalance / n };
}
