/** Tells whether a run ended while a rumor was still spreading, in which case its coverage and times are too low. */
import type { GossipPlan } from '../../../algorithms/gossip/plan.ts';
import type { Outcome } from '../../../checkers/check.ts';
import { duration } from '../../../core/rounding.ts';
import { isRoundBased } from '../schema.ts';

/** A rumor at the end of a run. */
export interface FinalRumor {
  readonly startedAt: number;
  readonly lastHeardAt: number;
  /** The live nodes that could still hear it. */
  readonly reachable: number;
  /** The live nodes that know it and haven't stopped spreading it. */
  readonly telling: number;
}

interface EndedRun {
  readonly plan: GossipPlan;
  /** Infinity if the run ended because nothing more could happen. */
  readonly endsAt: number;
}

export function isTruncated({ plan, endsAt }: EndedRun, rumors: readonly FinalRumor[]): boolean {
  const { spreading, rumors: { mode = 'spec' } = {} } = plan;
  if (spreading === undefined || spreading.limit === 'none') return false;
  return rumors.some(({ startedAt, lastHeardAt, reachable, telling }) => {
    // We don't know the pace of a custom mode, so it also counts as over once it's been quiet for half of its time.
    const pauseMs = Math.min(
      spreading.pauseMs,
      typeof mode === 'object' ? lastHeardAt - startedAt : Infinity,
    );
    return reachable > 0 && lastHeardAt + pauseMs > endsAt && (telling > 0 || !isRoundBased(mode));
  });
}

/** Marks the coverage of a truncated run. It's only inconclusive if the user didn't choose that time limit. */
export function asTruncated(outcome: Outcome, { plan, endsAt }: EndedRun): Outcome {
  if (outcome.verdict !== 'pass') return outcome;
  const detail = `${outcome.detail} It was still spreading when the run ended after ${duration(endsAt)}.`;
  if (plan.spreading?.limit === 'given') return { ...outcome, detail };
  const advice =
    'Add --engine sim, which runs until it stops, or raise gossip.settleMs and master.runMs.';
  return { verdict: 'unknown', detail: `${detail} ${advice}`, advice };
}
