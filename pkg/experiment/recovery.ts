/** When something is due that must happen in spite of faults, if each fault is given time to be overcome. */
import { postponedDeadline } from '../trace/spans.ts';
import type { Disturbance, Timeline } from '../trace/timeline.ts';

/** How long a protocol may need after a fault. */
interface RecoveryTimes {
  /** After a death, a pause or a partition has healed. If it never heals: after it began. */
  readonly outageMs: number;
  /** After nodes were overloaded, or links lossy or slow. Nothing is due while that lasts. */
  readonly impairmentMs: number;
}

/** Whether a fault kept nodes from taking part at all. */
function isOutage({ kind }: Disturbance): boolean {
  return kind === 'dead' || kind === 'pause' || kind === 'partition';
}

/** @param due The deadline without faults. Those that begin later do not move it. */
export function dueAfterFaults(timeline: Timeline, due: number, times: RecoveryTimes): number {
  const delays = timeline.disturbances.flatMap((fault) => {
    const { kind, from, to } = fault;
    if (kind === 'duplicate') return [];
    if (!isOutage(fault)) return { from, to: to + times.impairmentMs };
    return { from, to: (to === Infinity ? from : to) + times.outageMs };
  });
  return postponedDeadline(due, delays);
}
