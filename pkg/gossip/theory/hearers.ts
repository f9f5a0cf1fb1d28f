/**
 * How many nodes hear a rumor in one round on any graph, given who tells it and who lacks it. Each node draws
 * its peers among its neighbours, independently of the others. So a node that lacks the rumor hears it with
 * probability
 *
 *     1 - (1 - (1 - q)^2 t / d) * prod over neighbours u that tell it (1 - (1 - q) k / d(u))
 *
 * where q is the share of lost messages, d the number of its neighbours, t how many of these tell it, and k to
 * how many a node speaks at a time; the first factor is that of `pull`, the product that of `push`.
 *
 * Drawing one peer makes the others less likely, so the events of hearing are negatively associated, and the
 * variances of single nodes add up to an upper bound. Each round has this mean whatever the past was: crashes,
 * other rumors, nodes that lose interest. So the deviations of all rounds together are a martingale, and
 * `chanceOfAll` bounds how far it gets.
 */
import { inNeighbours, type Graph } from '../../topology/graph.ts';
import type { GossipModeName } from '../plan.ts';

export interface Expectation {
  readonly expected: number;
  /** An upper bound. */
  readonly variance: number;
}

export interface GraphGrowthOptions {
  /** Absent: all speak to all. */
  readonly graph: Graph | undefined;
  readonly nodes: number;
  readonly mode: Exclude<GossipModeName, 'reliable'>;
  /** How many peers a node contacts at a time, if it has that many. */
  readonly fanOut: number;
  readonly loss: number;
}

/** One round. */
export interface RoundState {
  /** The nodes that spread the rumor, without duplicates. */
  readonly telling: readonly number[];
  /** How many living nodes lack it, and whether this one does. */
  readonly lacking: number;
  readonly lacks: (node: number) => boolean;
  /** Whether messages on this edge are lost. */
  readonly isCut: (from: number, to: number) => boolean;
}

export class GraphGrowth {
  readonly #options: GraphGrowthOptions;
  readonly #pushes: boolean;
  readonly #pulls: boolean;
  /** For each node, the nodes that can ask it. */
  readonly #pullers: Graph;
  /** For nodes that could hear it: the probability that no neighbour tells them, and how many they could ask. */
  readonly #missed: Float64Array;
  readonly #pullable: Int32Array;

  constructor(options: GraphGrowthOptions) {
    const { graph = [], mode } = options;
    this.#options = options;
    this.#pushes = mode !== 'pull';
    this.#pulls = mode === 'pull' || mode === 'push-pull';
    this.#pullers = this.#pulls ? inNeighbours(graph) : [];
    this.#missed = new Float64Array(graph.length).fill(1);
    this.#pullable = new Int32Array(graph.length);
  }

  /** O(edges of those that tell). */
  expect({ telling, lacking, lacks, isCut }: RoundState): Expectation {
    const { graph, nodes } = this.#options;
    if (graph === undefined) {
      const others = nodes - 1;
      const probability = this.#hearingProbability(
        (1 - this.#pushProbability(others)) ** telling.length,
        telling.length / others,
      );
      return {
        expected: lacking * probability,
        variance: lacking * probability * (1 - probability),
      };
    }
    const touched: number[] = [];
    const touch = (node: number): void => {
      if (this.#missed[node] === 1 && this.#pullable[node] === 0) touched.push(node);
    };
    for (const from of telling) {
      const neighbours = graph[from] ?? [];
      const missed = 1 - this.#pushProbability(neighbours.length);
      for (const to of this.#pushes ? neighbours : []) {
        if (missed === 1 || !lacks(to) || isCut(from, to)) continue;
        touch(to);
        this.#missed[to] = (this.#missed[to] ?? 1) * missed;
      }
      for (const puller of this.#pullers[from] ?? []) {
        if (!lacks(puller) || isCut(from, puller) || isCut(puller, from)) continue;
        touch(puller);
        this.#pullable[puller] = (this.#pullable[puller] ?? 0) + 1;
      }
    }
    let [expected, variance] = [0, 0];
    for (const node of touched) {
      const share = (this.#pullable[node] ?? 0) / Math.max(1, graph[node]?.length ?? 1);
      const probability = this.#hearingProbability(this.#missed[node] ?? 1, share);
      expected += probability;
      variance += probability * (1 - probability);
      this.#missed[node] = 1;
      this.#pullable[node] = 0;
    }
    return { expected, variance };
  }

  /** The probability that a node with this many neighbours reaches a certain one of them. */
  #pushProbability(neighbours: number): number {
    const { fanOut, loss } = this.#options;
    return (1 - loss) * Math.min(1, fanOut / neighbours);
  }

  /**
   * @param missed The probability that a node is not told. @param pullable The share of its neighbours that
   * could answer it.
   */
  #hearingProbability(missed: number, pullable: number): number {
    const answered = this.#pulls ? (1 - this.#options.loss) ** 2 * pullable : 0;
    return 1 - (this.#pushes ? missed : 1) * (1 - answered);
  }
}

/** What was expected of a round, and how many heard. */
export interface Round extends Expectation {
  readonly heard: number;
}

/** The bound is for a variance that is known before. So it is used for 1, 1.1, 1.1^2, ..., each with a smaller share. */
const VARIANCE_STEP = 1.1;

/**
 * An upper bound for the probability that all rounds together are so far from their mean, by Bernstein's inequality for
 * martingales, known as Freedman's inequality.
 */
export function chanceOfAll(rounds: Iterable<Round>): number {
  let [distance, variance] = [0, 0];
  for (const round of rounds) {
    distance += round.heard - round.expected;
    variance += round.variance;
  }
  const x = Math.abs(distance);
  // Rounding errors are no evidence.
  if (x < 1e-6) return 1;
  const level = Math.max(0, Math.ceil(Math.log(variance) / Math.log(VARIANCE_STEP)));
  const shares = (level + 1) * (level + 2);
  return Math.min(1, 2 * shares * Math.exp((-x * x) / 2 / (VARIANCE_STEP ** level + x / 3)));
}
