/** The adversary plan that every node receives. It determines the send timing and the link rules. */
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import type { Copies, DirectedLink, LinkRule } from '../link-rules.ts';
import type { MessageLens } from '../lens.ts';
import type { Scheduler, Sides } from './adversary.ts';
import type { StrategyName, SchedulerName } from './names.ts';
import { SCHEDULERS, type StrategyChoice, strategyTraits } from './registry.ts';
import type { SendTiming } from '../byzantine.ts';

export interface SchedulerPlan {
  readonly strategy: SchedulerName;
  /** How long the receiver holds a slow message before delivering it. */
  readonly holdMs: Millis;
  /** The node that `slow-node` slows down. */
  readonly node?: NodeId;
}

export interface AdversaryPlan {
  /** The Byzantine strategy. */
  readonly strategy?: StrategyName;
  /** The last round in which `silent-after` sends. */
  readonly lastRound?: number;
  /** The value that `constant` sends. */
  readonly value?: number;
  /**
   * The two groups of nodes that the adversary tries to keep apart. Only set if there's a scheduler, if the strategy
   * needs fixed groups, or if the experiment specifies a group size.
   */
  readonly sides?: Sides;
  readonly scheduler?: SchedulerPlan;
}

/** Determines when Byzantine nodes send their messages. */
export function sendTimingOf({ scheduler }: AdversaryPlan, synchronous: boolean): SendTiming {
  if (synchronous) return 'in-round';
  return scheduler !== undefined && SCHEDULERS[scheduler.strategy].favoursLiars === true
    ? 'last'
    : 'at-once';
}

/** Returns the scheduler that a strategy is paired with, if any. */
export function schedulerOf(strategy: StrategyChoice | undefined): SchedulerName | undefined {
  return strategy === undefined ? undefined : strategyTraits(strategy).scheduler;
}

/**
 * Returns the scheduler's delay rule for a link, or undefined if the scheduler doesn't affect that link.
 * @param f The number of faulty nodes that the run tolerates.
 */
export function schedulerRule<M, V>(
  { scheduler, sides = { low: [], high: [] } }: AdversaryPlan,
  { f, lens }: { readonly f: number; readonly lens: MessageLens<M, V> },
  { from, to }: DirectedLink,
): LinkRule | undefined {
  if (scheduler === undefined) return undefined;
  const { strategy, holdMs, node } = scheduler;
  const context = { sides, f, node };
  const scheduling: Scheduler = SCHEDULERS[strategy];
  if (!scheduling.isSlow(context, from, to)) return undefined;
  return {
    apply(copies: Copies, _now: Millis, body: M) {
      const addedMs = (scheduling.holdFactor?.(context, lens, to, body) ?? 1) * holdMs;
      return copies.map((hold) => millis(hold + addedMs));
    },
  };
}
