/** The `coverage` check for a custom protocol, which depends on what `gossip.mode.reliable` claims. */
import type { CustomMode, GossipPlan } from '../../../algorithms/gossip/plan.ts';
import { conclude, type Outcome, splitByExcuse } from '../../../checkers/check.ts';
import { duration } from '../../../core/rounding.ts';

/** A rumor that didn't reach a surviving, reachable node. */
export interface Miss {
  readonly what: string;
  readonly excuse: string | undefined;
}

const CLAIM_ADVICE =
  'Set gossip.mode.reliable to true if every rumor must reach every node, or to false to only measure the coverage.';

/**
 * @param measured The outcome that only reports the coverage.
 * @param misses Undefined if no rumor could have missed a node.
 */
export function withClaim(
  measured: Outcome,
  { reliable }: CustomMode,
  misses: readonly Miss[] | undefined,
): Outcome {
  if (measured.verdict !== 'pass' || reliable === false) return measured;
  if (misses === undefined) {
    const detail = 'Faults left no rumor with a node that it had to reach.';
    return reliable === true ? { verdict: 'unknown', detail, vacuous: true } : measured;
  }
  if (reliable === true) {
    const confirmed = 'Every rumor reached every surviving node that it could reach.';
    return conclude({ ...splitByExcuse(misses), confirmed });
  }
  if (misses.length === 0) return measured;
  return { ...measured, code: 'unclaimed', detail: `${measured.detail} ${CLAIM_ADVICE}` };
}

/**
 * We don't know how long a custom protocol needs, so only the user's own limit can be its deadline.
 * @param endsAt Infinity if nothing more could have happened.
 */
export function noDeadlineExcuse({ spreading }: GossipPlan, endsAt: number): string | undefined {
  return endsAt === Infinity || spreading?.limit === 'given'
    ? undefined
    : `the run ended after ${duration(endsAt)}, and the nodes might still have sent it. Set gossip.settleMs to the time that a rumor may take`;
}
