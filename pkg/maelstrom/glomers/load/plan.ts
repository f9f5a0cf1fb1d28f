/**
 * The resolved parameters for `experiment: broadcast`, which runs challenge 3 over TCP or in the simulator. The node
 * and time for each client operation are chosen at random before the run.
 */
import type { CrashPoint } from '../../../core/crash-point.ts';
import type { Millis, NodeId } from '../../../core/ids.ts';

export interface BroadcastPlan {
  readonly experiment: 'broadcast';
  /** All nodes, sorted by ID. */
  readonly ids: readonly NodeId[];
  readonly crashes: readonly CrashPoint[];
  /** The run ends after this time, even if operations are still pending. */
  readonly forMs: Millis;
  /** The maximum injected message delay. Omitted if there's no delay. */
  readonly delayMs?: Millis;
  /** The fraction of messages to drop. Omitted if there's no loss. */
  readonly loss?: number;
  /** The variant of the challenge 3 solution, as in `cmd/glomers/broadcast.js`. */
  readonly variant: string;
  /** Each node's neighbors, as sent in the `topology` request. */
  readonly topology: Readonly<Record<string, readonly string[]>>;
  /** Sorted by time. */
  readonly operations: readonly ClientOperation[];
}

export interface ClientOperation {
  readonly node: NodeId;
  readonly atMs: Millis;
  /** The value to broadcast, or null for a read. */
  readonly value: number | null;
}
