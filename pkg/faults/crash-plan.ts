/**
 * Which nodes crash, and after which of their sends. This is fixed before the run. So the budget holds
 * without any coordination, and a replay crashes the same nodes at the same sends.
 */
import type { CrashPoint } from '../core/crash-point.ts';
import { compareNodeIds, type NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';

/**
 * Draws the crashes of a run. For every candidate it draws the number of sends until a crash, if each send is followed
 * by a crash with the given probability (geometric distribution). The candidates with the `budget` smallest numbers
 * crash, with ties broken by id; the others never do. A node sends to one peer at a time, so a crash can happen in the
 * middle of a multicast.
 *
 * @param candidates The nodes that may crash, without the liars.
 * @param budget The most nodes that may crash.
 */
export function drawCrashPlan(options: {
  readonly candidates: readonly NodeId[];
  readonly budget: number;
  readonly probability: number;
  readonly random: Random;
}): CrashPoint[] {
  const { candidates, budget, probability, random } = options;
  return candidates
    .map((node) => ({ node, afterSends: random.fork(`crash:${node}`).geometric(probability) }))
    .filter(({ afterSends }) => Number.isSafeInteger(afterSends))
    .toSorted((a, b) => a.afterSends - b.afterSends || compareNodeIds(a.node, b.node))
    .slice(0, Math.max(0, budget))
    .toSorted((a, b) => compareNodeIds(a.node, b.node));
}
