/** The fields of a gossip run's `result.json`. */
import type { LargeScaleFact } from '../../algorithms/gossip/facts.ts';
import type { NodeId } from '../../core/ids.ts';
import type { CommonResult } from '../../experiment/common-result.ts';
import type { GossipMeasures } from './checks/measures.ts';

export interface GossipResult extends CommonResult {
  readonly experiment: 'gossip';
  /** The result for each node. Empty in a large-scale simulation, which has a summary in `crowd` instead. */
  readonly nodes: readonly GossipNodeResult[];
  /** The first 1,000 rumors (`RUMORS_SHOWN`). The trace has all of them. */
  readonly rumors: readonly RumorResult[];
  /** Statistics for rumors, membership, and averaging, if the experiment has those sections. */
  readonly measures: GossipMeasures;
  /**
   * The summary of a large-scale simulation (more than 1,000 nodes, or `trace.level: sums`), which leaves `nodes`,
   * `rumors`, and `faults` empty.
   */
  readonly crowd?: LargeScaleResult;
}

export interface GossipNodeResult {
  readonly id: NodeId;
  readonly fate: 'correct' | 'crashed';
  /** If the node wasn't there at the start, when it joined, or null if it never did. */
  readonly joinedMs?: number | null;
  /** The number of rumors that the node started. */
  readonly published: number;
  /** The number of rumors that the node received from other nodes. */
  readonly delivered: number;
  /** The node's input for averaging. */
  readonly input?: number;
  /** The node's final estimate of the average, or null if the node didn't finish. */
  readonly average?: number | null;
}

export interface RumorResult {
  /** The rumor's ID, in the form `origin:counter`. */
  readonly id: string;
  /** When the rumor started, in ms since the run started. */
  readonly atMs: number;
  /** The number of nodes that received the rumor, excluding its origin. */
  readonly delivered: number;
  /** The reachable nodes that never received the rumor. */
  readonly missed: readonly NodeId[];
  /** When the last node received the rumor, in ms since the run started. */
  readonly lastMs: number | null;
  /** When the origin learned that all live nodes had the rumor, in ms since the run started. */
  readonly completeMs: number | null;
}

/** Aggregate results, which a large-scale simulation reports instead of listing every node and delivery. */
export interface LargeScaleResult {
  /** The total number of nodes, including the ones that `crashed`. */
  readonly nodes: number;
  readonly crashed: number;
  /** Which nodes crashed, and when. */
  readonly crashes?: readonly { readonly atMs: number; readonly ids: readonly string[] }[];
  readonly rumors?: readonly LargeScaleRumorResult[];
  /**
   * Quantiles of the final estimates. A `[fraction, value]` pair means that this fraction of the nodes ended at or
   * below this value.
   */
  readonly averages?: LargeScaleFact<'held'>['quantiles'];
  /**
   * A custom protocol's events. `facts` has the `name` and `count` for the first 100 names, and `numbers` has the
   * `count`, `mean`, minimum (`least`), and maximum (`most`) of their numeric data, or null if there was none. `others`
   * counts the events with any other name, and `logs` counts the lines written with `node.log`.
   */
  readonly emitted?: Omit<LargeScaleFact<'emitted'>, 'kind'>;
}

export interface LargeScaleRumorResult extends Pick<RumorResult, 'id' | 'atMs' | 'delivered'> {
  /** The number of live nodes that never received the rumor. */
  readonly missed: number;
  /**
   * The number of steps until half, 99%, and all of the deliveries had happened. If the protocol has rounds, a step is
   * one round. Otherwise, it's one hop, or one millisecond if the network has delays (see `hasMillisecondSteps`).
   */
  readonly steps: { readonly p50: number; readonly p99: number; readonly max: number };
  /**
   * The number of deliveries in each step, starting with step 1. On a graph, or when steps are milliseconds, entries
   * after step 1,024 cover several steps each: first 2, then 4, and so on.
   */
  readonly byStep: readonly number[];
}
