/** Validation rules that involve more than one setting in a clock synchronization experiment. */
import {
  requiredPeriodMs,
  roundBounds,
  type ClockSetting,
} from '../../algorithms/clocks/bounds.ts';
import { count } from '../../core/wording.ts';
import { byzantineIds, nodeCount, nodeIds } from '../../experiment/schema/nodes.ts';
import { checkFaultBudget } from '../../experiment/schema/rules/faults.ts';
import { networkRules } from '../../experiment/schema/rules/network.ts';
import { nodeRules } from '../../experiment/schema/rules/nodes.ts';
import {
  checkBounds,
  type ConfigRule,
  resilienceOptions,
} from '../../experiment/schema/rules/rule.ts';
import { scheduleRules, checkTimedSchedule } from '../../experiment/schema/rules/schedule.ts';
import { RANDOM_KILLS_RULE, toleranceCheck } from '../../experiment/schema/rules/tolerance.ts';
import { type FaultType, effectOf } from '../../faults/traits.ts';
import { TIME_MS_MAX } from '../../experiment/schema/sections/values.ts';
import { isMapping, setDefault } from '../../experiment/schema/problem.ts';
import { clocksExperimentSchema, clockSetting, type ClocksExperiment } from './schema.ts';

export function clocksIntolerance(_: ClocksExperiment, fault: FaultType): string | undefined {
  return fault === 'crash' || effectOf(fault) === 'duplicate'
    ? undefined
    : 'Clock synchronization requires every message to be handled within a known time';
}

const OWN_RULES: readonly ConfigRule<ClocksExperiment>[] = [
  {
    reads: ['engine'],
    check({ engine }, refuse) {
      if (engine === 'sim') return;
      refuse(
        'engine',
        "Clock synchronization requires the simulator, because over TCP all nodes share one machine's clock. Set engine to sim.",
      );
    },
  },
  {
    reads: ['nodes', 'clocks.offsetsMs'],
    check(experiment, refuse) {
      const { offsetsMs } = experiment.clocks;
      const n = nodeCount(experiment);
      if ('uniform' in offsetsMs)
        checkBounds('clocks.offsetsMs.uniform', offsetsMs.uniform, refuse);
      else if (offsetsMs.length !== n) {
        refuse.withoutValue(
          'clocks.offsetsMs',
          `Found ${count(offsetsMs.length, 'offset')} for ${count(n, 'node')}. Provide one offset per node.`,
        );
      }
    },
  },
  {
    doc: '`clocks.f` must be less than n / 3.',
    reads: ['nodes', 'clocks.f'],
    ofModel: true,
    check(experiment, refuse) {
      const n = nodeCount(experiment);
      const { f } = experiment.clocks;
      if (n > 3 * f) return;
      const most = Math.ceil(n / 3) - 1;
      refuse('clocks.f', {
        text: `Clock synchronization requires n > 3f, so ${count(n, 'clock')} can tolerate at most ${count(most, 'fault')}`,
        options: resilienceOptions('clocks.f', most, 3 * f + 1, 'clocks'),
        fix: 'Lower f or add clocks',
      });
    },
  },
  {
    doc: '`clocks.f` must be less than n / 2 even outside the fault model, because nodes discard the f lowest and f highest estimates.',
    reads: ['nodes', 'clocks.f'],
    check(experiment, refuse) {
      const n = nodeCount(experiment);
      const { f } = experiment.clocks;
      if (n > 2 * f) return;
      refuse(
        'clocks.f',
        `Discarding the ${f} lowest and ${f} highest of ${count(n, 'estimate')} would leave none. Lower f to less than n / 2.`,
      );
    },
  },
  {
    reads: ['nodes', 'clocks.f', 'faults.plan', 'faults.liars', 'faults.schedule'],
    check: checkFaultBudget,
  },
  RANDOM_KILLS_RULE,
  { reads: ['faults.schedule'], check: checkTimedSchedule },
  { reads: ['faults.schedule', 'faults.random'], check: toleranceCheck(clocksIntolerance) },
  {
    doc: "`network.loss`, `network.reorder`, and exponential `network.delayMs` aren't supported, because nodes must know how long messages take.",
    reads: ['network.loss', 'network.reorder', 'network.delayMs'],
    check(experiment, refuse) {
      const { loss, reorder } = experiment.network;
      if (loss > 0)
        refuse('network.loss', 'must be 0. A lost message is indistinguishable from a slow clock.');
      if (reorder > 0) {
        refuse(
          'network.reorder',
          'must be 0. Reordering delays messages by more than network.delayMs.',
        );
      }
      if (hasUnboundedDelays(experiment)) {
        refuse(
          'network.delayMs',
          'Exponential delays have no upper bound. Use a number or {min, max}.',
        );
      }
    },
  },
  {
    // `clocks.periodMs` must be long enough for every node to finish a round before any node starts the next.
    reads: ['nodes', 'clocks', 'network.delayMs', 'network.clockDrift'],
    check(experiment, refuse) {
      if (hasUnboundedDelays(experiment)) return;
      const setting = worstSetting(experiment);
      if (requiredPeriodMs(setting) <= setting.periodMs) return;
      const periodMs = shortestPeriod(setting);
      refuse(
        'clocks.periodMs',
        periodMs === undefined
          ? 'No period is long enough, because the clocks either start too far apart or drift faster than they can be corrected.'
          : `must be at least ${periodMs} ms for these clock offsets and message delays`,
      );
    },
  },
  {
    doc: '`master.runMs` must be long enough for all rounds.',
    reads: ['nodes', 'clocks', 'network.delayMs', 'network.clockDrift', 'master.runMs'],
    check(experiment, refuse) {
      const { rounds, periodMs } = experiment.clocks;
      const longest = clocksNeededMs(experiment);
      if (longest <= experiment.master.runMs) return;
      refuse(
        'master.runMs',
        `must be at least ${Math.ceil(longest)} ms to allow for ${count(rounds, 'round')} of ${periodMs} ms`,
      );
    },
  },
];

export const CLOCKS_RULES: readonly ConfigRule<ClocksExperiment>[] = [
  ...nodeRules,
  ...OWN_RULES,
  ...networkRules,
  ...scheduleRules(),
];

/** Selects the only engine that works, and lengthens a default period that's too short. This runs before validation. */
export function addClocksDefaults(data: unknown): void {
  if (!isMapping(data) || data['experiment'] !== 'clocks') return;
  data['engine'] ??= 'sim';
  const experiment = clocksExperimentSchema.safeParse(data).data;
  if (experiment === undefined || hasUnboundedDelays(experiment)) return;
  const periodMs = shortestPeriod(worstSetting(experiment)) ?? 0;
  if (periodMs > experiment.clocks.periodMs) setDefault(data, 'clocks', 'periodMs', periodMs);
}

/** Whether delays have no upper bound. One rule rejects such delays, so the timing rules skip their checks. */
function hasUnboundedDelays({ network: { delayMs } }: ClocksExperiment): boolean {
  return typeof delayMs === 'object' && 'mean' in delayMs;
}

/**
 * Returns the clock parameters for the worst case. The initial spread is that of the honest clocks, or the largest
 * possible spread if the offsets are random.
 */
function worstSetting(experiment: ClocksExperiment): ClockSetting {
  const { offsetsMs } = experiment.clocks;
  if ('uniform' in offsetsMs) {
    return clockSetting(experiment, offsetsMs.uniform.max - offsetsMs.uniform.min);
  }
  const liars = byzantineIds(experiment);
  const ids = nodeIds(experiment);
  const honest = offsetsMs.filter((_, i) => !liars.some((id) => id === ids[i]));
  return clockSetting(experiment, Math.max(...honest) - Math.min(...honest));
}

/**
 * Returns the shortest valid period, or undefined if there is none. A longer period allows more drift, which in turn
 * requires a longer period, so we iterate to a fixed point.
 */
function shortestPeriod(setting: ClockSetting): number | undefined {
  let { periodMs } = setting;
  let needed = requiredPeriodMs(setting);
  while (needed > periodMs && needed <= TIME_MS_MAX) {
    periodMs = Math.ceil(needed);
    needed = requiredPeriodMs({ ...setting, periodMs });
  }
  return needed <= periodMs ? periodMs : undefined;
}

/** The longest that all rounds can take, or 0 if the bounds that we use to compute it don't hold. */
export function clocksNeededMs(experiment: ClocksExperiment): number {
  if (hasUnboundedDelays(experiment)) return 0;
  const { rounds, periodMs } = experiment.clocks;
  const setting = worstSetting(experiment);
  if (!(requiredPeriodMs(setting) <= periodMs)) return 0;
  const startMs = (setting.spreadMs + periodMs) / (1 - setting.drift);
  return roundBounds(setting, rounds).reduce((sum, { rateMs }) => sum + periodMs + rateMs, startMs);
}
