/** Sentences about how long things took in a gossip run, for both the terminal and the report. */
import { duration } from '../../../core/rounding.ts';
import type { DurationQuantiles, JoinMeasures, MembershipMeasures } from '../checks/measures.ts';
import { isNodeId } from '../../../core/ids.ts';
import { namesOrCount } from '../../../experiment/view/fault-text.ts';
import { stoppedVerb, type DetectionCounts } from '../checks/membership.ts';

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

/** Says how long the other nodes took to notice the failures. Undefined if no detection was timed. */
export function detectionText(measures: MembershipMeasures): string | undefined {
  const { detectionMs, noticed = {}, omitsAbsent, slowestWasImpaired } = measures;
  const gone = Object.keys(detectionMs).filter(isNodeId);
  if (gone.length === 0) return undefined;
  const slowest = Math.max(...Object.values(detectionMs).map(({ max }) => max));
  const who = omitsAbsent ? 'the nodes that stayed up' : detectingNodesText(noticed, gone);
  const whom = slowestWasImpaired ? ', healthy or not,' : '';
  return `${namesOrCount(gone)} ${stoppedVerb(noticed)}, and ${who}${whom} noticed within ${duration(slowest)}`;
}

/** Returns a phrase such as `all other nodes` or `4 of the 5 other nodes`. */
export function detectingNodesText(noticed: DetectionCounts, named: readonly string[]): string {
  const [only, ...more] = named.flatMap((id) => noticed[id] ?? []);
  if (only === undefined || [only, ...more].every(({ notBy }) => notBy === 0))
    return 'all other nodes';
  return more.length === 0
    ? `${only.by} of the ${only.by + only.notBy} other nodes`
    : 'some of the other nodes';
}
