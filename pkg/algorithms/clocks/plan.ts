/** The resolved parameters of an `experiment: clocks` run, used by the nodes and the checks. */
import type { CrashPoint } from '../../core/crash-point.ts';
import type { NodeId } from '../../core/ids.ts';
import type { ClockSetting } from './bounds.ts';

export interface ClocksPlan extends ClockSetting {
  readonly experiment: 'clocks';
  /** All nodes, sorted by ID. */
  readonly ids: readonly NodeId[];
  /** How far each node's logical clock is initially ahead of its hardware clock, in ms, keyed by node ID. */
  readonly inputs: Readonly<Record<string, number>>;
  /** R, the number of times that the clocks are corrected. */
  readonly rounds: number;
  /** The clock time T^0 when round 0 starts. It's one period after the highest initial clock reading. */
  readonly firstMs: number;
  /** The time W that a node spends collecting a round's messages, as measured by its own clock. */
  readonly waitMs: number;
  /** The Byzantine nodes (see `two-faced.ts`). At most f nodes in total are Byzantine or crash. */
  readonly liars: readonly NodeId[];
  readonly crashes: readonly CrashPoint[];
  /** If the experiment deliberately runs outside the fault model, this says why. */
  readonly outsideModel?: string;
}

/** Returns T^r, the clock time when round r starts, in milliseconds. */
export function roundTime({ firstMs, periodMs }: ClocksPlan, round: number): number {
  return firstMs + round * periodMs;
}
