/** Sentences about how long things took in a gossip run, for both the terminal and the report. */
import { duration } from '../../../core/rounding.ts';
import type { DurationQuantiles, JoinMeasures } from '../checks/measures.ts';

export function timesText({ p50, p99, max }: DurationQuantiles): string {
  return `after ${duration(p50)} (median), ${duration(p99)} (p99), and ${duration(max)} (max)`;
}

export function discoveryText({ discoveryMs }: JoinMeasures): string | undefined {
  if (discoveryMs === null) return "Some nodes hadn't heard of a newcomer by the end.";
  return discoveryMs && `All earlier nodes knew a newcomer ${newcomerTimesText(discoveryMs)}.`;
}

export function catchUpText({ catchUpMs }: JoinMeasures): string | undefined {
  if (catchUpMs === null) return 'A newcomer still lacked an earlier rumor at the end.';
  return catchUpMs && `A newcomer had all earlier rumors ${newcomerTimesText(catchUpMs)}.`;
}

/** Many runs have a single newcomer, whose time needs no quantiles. */
function newcomerTimesText(times: DurationQuantiles): string {
  return times.p50 === times.max ? `within ${duration(times.max)}` : timesText(times);
}
