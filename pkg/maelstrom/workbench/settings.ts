/**
 * The settings of a run: the resolved options of `test`. The defaults are those of Maelstrom's `core.clj`.
 */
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
  /** Operations per second, of all workers together; 0 for none. */
  readonly rate: number;
  readonly latency: Latency;
  readonly nemesis: readonly FaultName[];
  /** The mean time between two actions of the same fault. */
  readonly nemesisIntervalMs: number;
  /** The time between the end of all faults and the final operations. */
  readonly recoveryMs: number;
  readonly topology: MaelstromTopology;
  readonly availability: 'total' | number | undefined;
  readonly consistencyModels: readonly string[];
  readonly keyCount: number;
  readonly maxTxnLength: number;
  readonly maxWritesPerKey: number;
  readonly seed: number;
}
