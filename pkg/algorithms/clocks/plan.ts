/** The resolved parameters of a run of `experiment: clocks`, for the nodes and the checkers. */
import type { CrashPoint } from '../../core/crash-point.ts';
import type { NodeId } from '../../core/ids.ts';
import type { ClockSetting } from './bounds.ts';

export interface ClocksPlan extends ClockSetting {
  readonly experiment: 'clocks';
  /** All nodes, in id order. */
  readonly ids: readonly NodeId[];
  /** By id: how far the logical clock is ahead of the hardware clock at the start, in ms. */
  readonly inputs: Readonly<Record<string, number>>;
  /** R: how often the clocks are corrected. */
  readonly rounds: number;
  /**
   * T^0: the clock time at which round 0 begins, in ms, one period after the initial time of the clock that is
   * furthest ahead.
   */
  readonly firstMs: number;
  /** W: how long a node collects the messages of a round, by its own clock, in ms. */
  readonly waitMs: number;
  /** The two-faced nodes. These and the nodes that crash are at most f. */
  readonly liars: readonly NodeId[];
  readonly crashes: readonly CrashPoint[];
  /** Present when the experiment intentionally runs outside its model: the reason. */
  readonly outsideModel?: string;
}

/** T^r: the clock time at which round r begins, in ms. */
export function roundTime({ firstMs, periodMs }: ClocksPlan, round: number): number {
  return firstMs + round * periodMs;
}
