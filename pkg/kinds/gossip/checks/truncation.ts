/** Detects whether a limit cut off a rumor that was still spreading. If so, coverage and times are underestimates. */
import { type GossipPlan, type RumorsPlan } from '../../../algorithms/gossip/plan.ts';
import type { Outcome } from '../../../checkers/check.ts';
import { duration } from '../../../core/rounding.ts';
import { isRoundBased } from '../../../algorithms/gossip/mongering/settings.ts';
import type { Timeline } from '../../../trace/timeline.ts';
import { count } from '../../../core/wording.ts';

/** A rumor at the end of a run. */
export interface FinalRumor {
  readonly startedAt: number;
  readonly lastHeardAt: number;
  /** The number of live nodes that could still receive the rumor. */
  readonly reachable: number;
  /** The number of live nodes that know the rumor and haven't stopped spreading it. */
  readonly telling: number;
  /** When the last node stopped spreading the rumor, or 0 if none did. */
  readonly lastStopAt: number;
  /** When a custom protocol last sent any rumor. */
  readonly toldAt: number;
  /** Whether `roundsMax` stopped a node before its stop rule did. */
  readonly atLimit: boolean;
}

/** The setting that cut a rumor off. */
export type SpreadLimit = 'forMs' | 'gossip.settleMs' | 'master.runMs' | 'gossip.roundsMax';

interface EndedRun {
  readonly plan: GossipPlan;
  /** The time at which the run ended, or Infinity if it ended because nothing more could happen. */
  readonly endsAt: number;
  readonly timeline: Pick<Timeline, 'end'>;
}

/** Returns the setting that kept a rumor from reaching more nodes, if any did. */
export function limitOf(run: EndedRun, rumors: readonly FinalRumor[]): SpreadLimit | undefined {
  const { timing, spreading, rumors: plan } = run.plan;
  if (ranOutOfTime(run, rumors)) {
    if (timing?.hasForMs === true) return 'forMs';
    const isOpenEnded =
      spreading?.limit === 'default' && plan?.topology !== undefined && isRoundBased(plan.mode);
    return isOpenEnded ? 'master.runMs' : 'gossip.settleMs';
  }
  return plan !== undefined && rumors.some((rumor) => ranOutOfRounds(plan, rumor))
    ? 'gossip.roundsMax'
    : undefined;
}

/** Whether `roundsMax`, rather than a stop rule, made nodes stop sending or asking while some still lacked the rumor. */
function ranOutOfRounds(
  { mode, stop, roundMs, roundsMax, publications }: RumorsPlan,
  { reachable, lastStopAt, atLimit }: FinalRumor,
): boolean {
  if (!isRoundBased(mode) || reachable <= 0 || lastStopAt === 0) return false;
  const askedUntil = (publications.at(-1)?.atMs ?? 0) + (roundsMax + 1) * roundMs;
  return stop.kind === 'never' || atLimit || (mode !== 'push' && lastStopAt > askedUntil);
}

export function ranOutOfTime(
  { plan, endsAt, timeline }: EndedRun,
  rumors: readonly FinalRumor[],
): boolean {
  const { spreading, delayMs = 0, rumors: { mode = 'spec', roundMs = 0 } = {} } = plan;
  if (spreading === undefined || endsAt === Infinity) return false;
  // A custom protocol hasn't finished if it's still sending, or if a pending or polled timer may still make it send.
  const { longestTimerMs: timerMs = 0, isWaitCut = false } = timeline.end ?? {};
  const newsAt = rumors.reduce((last, { lastHeardAt }) => Math.max(last, lastHeardAt), 0);
  const isWaiting = ({ reachable, telling, lastHeardAt, toldAt }: FinalRumor): boolean =>
    reachable > 0 &&
    telling > 0 &&
    (isWaitCut || lastHeardAt + 2 * timerMs > endsAt || toldAt > (newsAt + endsAt) / 2);
  if (timerMs > 0 && rumors.some(isWaiting)) return true;
  if (spreading.limit === 'none') return false;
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

/** Adds a note about the limit. A pass becomes inconclusive if time ran out and the user didn't set the time limit. */
export function withLimit(
  outcome: Outcome,
  { plan, endsAt }: EndedRun,
  limit: SpreadLimit | undefined,
): Outcome {
  if (outcome.verdict !== 'pass' || limit === undefined) return outcome;
  if (limit === 'gossip.roundsMax') {
    const text = `Nodes gave up after ${count(plan.rumors?.roundsMax ?? 0, 'round')}, so raising gossip.roundsMax could reach more of them.`;
    return { ...outcome, detail: `${outcome.detail} ${text}` };
  }
  const detail = `${outcome.detail} Gossip was still spreading when the run ended after ${duration(endsAt)} (${limit}).`;
  if (plan.spreading?.limit === 'given') return { ...outcome, detail };
  const advice =
    plan.spreading?.limit === 'none'
      ? 'Set gossip.settleMs to the time that a rumor may take.'
      : 'Add --engine sim to run until spreading stops, or raise gossip.settleMs and master.runMs.';
  return { verdict: 'unknown', detail: `${detail} ${advice}`, advice };
}
