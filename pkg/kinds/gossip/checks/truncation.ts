/** Detects whether a run ended while a rumor was still spreading. If so, coverage and times are underestimates. */
import type { GossipPlan } from '../../../algorithms/gossip/plan.ts';
import type { Outcome } from '../../../checkers/check.ts';
import { duration } from '../../../core/rounding.ts';
import { isRoundBased } from '../schema.ts';

/** A rumor at the end of a run. */
export interface FinalRumor {
  readonly startedAt: number;
  readonly lastHeardAt: number;
  /** The number of live nodes that could still receive the rumor. */
  readonly reachable: number;
  /** The number of live nodes that know the rumor and haven't stopped spreading it. */
  readonly telling: number;
}

interface EndedRun {
  readonly plan: GossipPlan;
  /** The time at which the run ended, or Infinity if it ended because nothing more could happen. */
  readonly endsAt: number;
}

export function isTruncated({ plan, endsAt }: EndedRun, rumors: readonly FinalRumor[]): boolean {
  const { spreading, delayMs = 0, rumors: { mode = 'spec', roundMs = 0 } = {} } = plan;
  if (spreading === undefined || spreading.limit === 'none') return false;
  // Spreading ends when the last node stops, unless delays are so long that messages could still be in flight.
  const endsWithLastStop = isRoundBased(mode) && 4 * delayMs < roundMs;
  return rumors.some(({ startedAt, lastHeardAt, reachable, telling }) => {
    // We don't know how fast a custom mode spreads rumors, so we estimate its speed from the run. A rumor also counts
    // as finished once it has been idle for as long as it spent spreading.
    const hasPace = typeof mode === 'object' && lastHeardAt > startedAt;
    const paceMs = hasPace ? lastHeardAt - startedAt + 2 * delayMs : Infinity;
    const isRecent = lastHeardAt + Math.min(spreading.pauseMs, paceMs) > endsAt;
    return reachable > 0 && isRecent && (telling > 0 || !endsWithLastStop);
  });
}

/** Adds a note that the run was truncated. A pass becomes inconclusive unless the user set the time limit. */
export function asTruncated(outcome: Outcome, { plan, endsAt }: EndedRun): Outcome {
  if (outcome.verdict !== 'pass') return outcome;
  const detail = `${outcome.detail} Gossip was still spreading when the run ended after ${duration(endsAt)}.`;
  if (plan.spreading?.limit === 'given') return { ...outcome, detail };
  const advice =
    'Add --engine sim to run until spreading stops, or raise gossip.settleMs and master.runMs.';
  return { verdict: 'unknown', detail: `${detail} ${advice}`, advice };
}
