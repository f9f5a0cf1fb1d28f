/**
 * The resolved parameters of a run of `experiment: broadcast`: challenge 3 over the lab's own networks. The
 * operations of the clients, with their nodes and times, are drawn before the run.
 */
import type { CrashPoint } from '../../../core/crash-point.ts';
import type { Millis, NodeId } from '../../../core/ids.ts';

export interface BroadcastPlan {
  readonly experiment: 'broadcast';
  /** All nodes, in id order. */
  readonly ids: readonly NodeId[];
  readonly crashes: readonly CrashPoint[];
  /** The run ends after this time, even if operations are still pending. */
  readonly forMs: Millis;
  /** The longest delay that the lab adds to a message. Absent: none. */
  readonly delayMs?: Millis;
  /** The share of messages that the lab drops. Absent: none. */
  readonly loss?: number;
  /** The variant of the node of challenge 3, as in `cmd/glomers/broadcast.js`. */
  readonly variant: string;
  /** The neighbours of each node, as sent in the `topology` request. */
  readonly topology: Readonly<Record<string, readonly string[]>>;
  /** In order of time. */
  readonly operations: readonly ClientOperation[];
}

export interface ClientOperation {
  readonly node: NodeId;
  readonly atMs: Millis;
  /** The value to broadcast; null for a read. */
  readonly value: number | null;
}
