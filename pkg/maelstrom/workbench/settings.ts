/** The settings for a run, resolved from the options to `test`. The defaults match Maelstrom's `core.clj`. */
import type { Latency } from './network/latency.ts';
import type { FaultName } from './nemesis/nemesis.ts';

export const MAELSTROM_TOPOLOGIES = [
  'line',
  'grid',
  'total',
  'tree',
  'tree2',
  'tree3',
  'tree4',
] as const;

export type MaelstromTopology = (typeof MAELSTROM_TOPOLOGIES)[number];

export interface TestSettings {
  readonly workload: string;
  readonly nodes: readonly string[];
  /** The number of workers. Each worker is a client of one node. */
  readonly concurrency: number;
  readonly timeLimitMs: number;
  /** The total number of operations per second across all workers. If it's 0, the main phase runs no operations. */
  readonly rate: number;
  readonly latency: Latency;
  readonly nemesis: readonly FaultName[];
  /** The mean time from a fault's start to its stop, and from its stop to its next start. */
  readonly nemesisIntervalMs: number;
  /** How long to wait after stopping all faults before running the final operations. */
  readonly recoveryMs: number;
  readonly topology: MaelstromTopology;
  readonly availability: 'total' | number | undefined;
  readonly consistencyModels: readonly string[];
  readonly keyCount: number;
  readonly maxTxnLength: number;
  readonly maxWritesPerKey: number;
  readonly seed: number;
}
