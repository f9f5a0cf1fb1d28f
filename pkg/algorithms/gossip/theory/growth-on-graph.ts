/**
 * How many nodes hear a rumor in one round on any graph, given which nodes spread it and which lack it. Each
 * node draws its peers among its neighbours, independently of the others. So a node that lacks the rumor hears
 * it with probability
 *
 *     1 - (1 - (1 - q)^2 t / d) * prod over spreading neighbours u (1 - (1 - q) k / d(u))
 *
 * where q is the share of lost messages, d the number of its neighbours, t how many of these spread the rumor,
 * and k the fan-out; the first factor is that of `pull`, the product that of `push`.
 *
 * Drawing one peer makes the others less likely, so the events of hearing are negatively associated, and the
 * variances of single nodes add up to an upper bound. Each round has this mean whatever the past was: crashes,
 * other rumors, nodes that lose interest. So the deviations of all rounds together are a martingale, and
 * `roundsTailBound` bounds its tail.
 */
import { inNeighbours, type Graph } from '../../topology/graph.ts';
import type { GossipModeName } from '../plan.ts';

/** The number of nodes that hear the rumor in a round: its mean and its variance. */
export interface Expectation {
  readonly expected: number;
  /** An upper bound for the variance. */
  readonly variance: number;
}

interface GraphGrowthOptions {
  /** Undefined for a complete graph. */
  readonly graph: Graph | undefined;
  readonly nodes: number;
  readonly mode: Exclude<GossipModeName, 'reliable'>;
  /** How many peers a node contacts at a time, if it has that many. */
  readonly fanOut: number;
  readonly loss: number;
}

/** The state before a round. */
interface RoundState {
  /** The nodes that spread the rumor, without duplicates. */
  readonly telling: readonly number[];
  /** How many live nodes lack the rumor. */
  readonly lacking: number;
  readonly lacks: (node: number) => boolean;
  /** Whether messages on this edge are lost. */
  readonly isCut: (from: number, to: number) => boolean;
  /**
   * By node, 1 if none of its neighbours lacks the rumor, so that it is skipped. `expectationOf` fills it in. Only for
   * rounds in order, in which no node lacks the rumor again.
   */
  readonly surrounded?: Uint8Array | undefined;
}

export class GraphGrowth {
  readonly #options: GraphGrowthOptions;
  readonly #pushes: boolean;
  readonly #pulls: boolean;
  /** For each node, the nodes that can pull from it. */
  readonly #pullers: Graph;
  /** Scratch space by node: the probability that no push reaches it, and how many neighbours it could pull from. */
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

  /** O(edges of the spreading nodes). */
  expectationOf({ telling, lacking, lacks, isCut, surrounded }: RoundState): Expectation {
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
      if (surrounded?.[from] === 1) continue;
      const neighbours = graph[from] ?? [];
      const missed = 1 - this.#pushProbability(neighbours.length);
      let isSurrounded = true;
      for (const to of this.#pushes ? neighbours : []) {
        if (!lacks(to)) continue;
        isSurrounded = false;
        if (missed === 1 || isCut(from, to)) continue;
        touch(to);
        this.#missed[to] = (this.#missed[to] ?? 1) * missed;
      }
      for (const puller of this.#pullers[from] ?? []) {
        if (!lacks(puller)) continue;
        isSurrounded = false;
        if (isCut(from, puller) || isCut(puller, from)) continue;
        touch(puller);
        this.#pullable[puller] = (this.#pullable[puller] ?? 0) + 1;
      }
      if (isSurrounded && surrounded !== undefined) surrounded[from] = 1;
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

  /** The probability that a node with this many neighbours reaches a given neighbour. */
  #pushProbability(neighbours: number): number {
    const { fanOut, loss } = this.#options;
    return (1 - loss) * Math.min(1, fanOut / neighbours);
  }

  /**
   * @param missed The probability that no push reaches the node.
   * @param pullable The share of its neighbours that could reply to a pull.
   */
  #hearingProbability(missed: number, pullable: number): number {
    const answered = this.#pulls ? (1 - this.#options.loss) ** 2 * pullable : 0;
    return 1 - (this.#pushes ? missed : 1) * (1 - answered);
  }
}

/** What was expected of a round, and how many nodes heard the rumor in it. */
export interface MeasuredRound extends Expectation {
  readonly heard: number;
}

/**
 * Freedman's inequality needs a variance that is fixed in advance. So it is applied to the variances 1, 1.1,
 * 1.1^2, ... in a union bound, which gives each a smaller share of the probability.
 */
const VARIANCE_STEP = 1.1;

/**
 * An upper bound for the probability that all rounds together deviate this far from their mean, by Bernstein's
 * inequality for martingales, known as Freedman's inequality.
 */
export function roundsTailBound(rounds: Iterable<MeasuredRound>): number {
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
