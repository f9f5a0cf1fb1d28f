/** The rules that span several fields of an experiment on clock synchronization. */
import {
  requiredPeriodMs,
  roundBounds,
  type ClockSetting,
} from '../../algorithms/clocks/bounds.ts';
import { count } from '../../core/wording.ts';
import { liarIds, nodeCount, nodeIds } from '../../experiment/schema/nodes.ts';
import { checkFaultBudget } from '../../experiment/schema/rules/faults.ts';
import { networkRules } from '../../experiment/schema/rules/network.ts';
import { nodeRules } from '../../experiment/schema/rules/nodes.ts';
import { checkBounds, type ConfigRule } from '../../experiment/schema/rules/rule.ts';
import { commonScheduleRules } from '../../experiment/schema/rules/schedule.ts';
import { TIME_MS_MAX } from '../../experiment/schema/sections/values.ts';
import { clockSetting, type ClocksExperiment } from './schema.ts';

const OWN_RULES: readonly ConfigRule<ClocksExperiment>[] = [
  {
    reads: ['engine'],
    check({ engine }, refuse) {
      if (engine === 'sim') return;
      refuse('engine', 'over TCP all nodes share one machine clock; use engine: sim');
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
          `${offsetsMs.length} offsets for ${n} nodes; give one per node`,
        );
      }
    },
  },
  {
    doc: '`clocks.f` is below n / 3.',
    reads: ['nodes', 'clocks.f'],
    ofModel: true,
    check(experiment, refuse) {
      const n = nodeCount(experiment);
      const { f } = experiment.clocks;
      if (n > 3 * f) return;
      const most = Math.ceil(n / 3) - 1;
      refuse('clocks.f', {
        text: `${n} clocks tolerate at most ${count(most, 'fault')} (n > 3f)`,
        fix: `set f: ${most}, or use ${3 * f + 1} clocks`,
      });
    },
  },
  {
    doc: '`clocks.f` is below n / 2, whatever the model: f estimates are dropped on each side.',
    reads: ['nodes', 'clocks.f'],
    check(experiment, refuse) {
      const n = nodeCount(experiment);
      const { f } = experiment.clocks;
      if (n > 2 * f) return;
      refuse(
        'clocks.f',
        `dropping ${f} estimates on each side leaves none of ${n}; use less than n / 2`,
      );
    },
  },
  { reads: ['nodes', 'clocks.f', 'faults.plan', 'faults.liars'], check: checkFaultBudget },
  {
    doc: 'There is no `network.loss`, `network.reorder`, exponential `network.delayMs` or `faults.schedule`: nodes must know how long messages take.',
    reads: ['network.loss', 'network.reorder', 'network.delayMs', 'faults.schedule'],
    check(experiment, refuse) {
      const { loss, reorder } = experiment.network;
      if (loss > 0)
        refuse('network.loss', 'a lost message looks like a slow clock; loss must be 0');
      if (reorder > 0) {
        refuse('network.reorder', 'it makes messages take longer than delayMs says; use 0');
      }
      if (hasUnboundedDelays(experiment)) {
        refuse(
          'network.delayMs',
          'exponential delays have no upper bound; use a number, or {min, max}',
        );
      }
      if (experiment.faults.schedule.length === 0) return;
      refuse.withoutValue(
        'faults.schedule',
        'clock synchronization has no schedule; use faults.plan or faults.liars',
      );
    },
  },
  {
    // `clocks.periodMs` lets every node end a round before any node begins the next.
    reads: ['nodes', 'clocks', 'network.delayMs', 'network.clockDrift'],
    check(experiment, refuse) {
      if (hasUnboundedDelays(experiment)) return;
      const setting = worstSetting(experiment);
      if (requiredPeriodMs(setting) <= setting.periodMs) return;
      const periodMs = shortestPeriod(setting);
      refuse(
        'clocks.periodMs',
        periodMs === undefined
          ? 'no period is long enough: the clocks are too far apart, or drift apart faster than they are corrected'
          : `these clock offsets and message delays need ${periodMs} ms or more`,
      );
    },
  },
  {
    doc: 'All rounds fit into `master.runMs`.',
    reads: ['nodes', 'clocks', 'network.delayMs', 'network.clockDrift', 'master.runMs'],
    check(experiment, refuse) {
      if (hasUnboundedDelays(experiment)) return;
      const { rounds, periodMs } = experiment.clocks;
      const setting = worstSetting(experiment);
      // The bounds do not hold for a period that is too short.
      if (!(requiredPeriodMs(setting) <= periodMs)) return;
      const startMs = (setting.spreadMs + periodMs) / (1 - setting.drift);
      const longest = roundBounds(setting, rounds).reduce(
        (sum, { rateMs }) => sum + periodMs + rateMs,
        startMs,
      );
      if (longest <= experiment.master.runMs) return;
      refuse(
        'master.runMs',
        `${rounds} rounds of ${periodMs} ms may take ${Math.ceil(longest)} ms; allow at least that`,
      );
    },
  },
];

export const CLOCKS_RULES: readonly ConfigRule<ClocksExperiment>[] = [
  ...nodeRules,
  ...OWN_RULES,
  ...networkRules,
  ...commonScheduleRules,
];

/** No bound can be computed then. One rule reports it, and those on time skip their check. */
function hasUnboundedDelays({ network: { delayMs } }: ClocksExperiment): boolean {
  return typeof delayMs === 'object' && 'mean' in delayMs;
}

/** The setting with the spread of the honest nodes' initial clocks, or with its upper bound if they are drawn. */
function worstSetting(experiment: ClocksExperiment): ClockSetting {
  const { offsetsMs } = experiment.clocks;
  if ('uniform' in offsetsMs) {
    return clockSetting(experiment, offsetsMs.uniform.max - offsetsMs.uniform.min);
  }
  const liars = liarIds(experiment);
  const ids = nodeIds(experiment);
  const honest = offsetsMs.filter((_, i) => !liars.some((id) => id === ids[i]));
  return clockSetting(experiment, Math.max(...honest) - Math.min(...honest));
}

/** Clocks drift further in a longer period, so this iterates to a fixed point. Undefined if there is none. */
function shortestPeriod(setting: ClockSetting): number | undefined {
  let { periodMs } = setting;
  let needed = requiredPeriodMs(setting);
  while (needed > periodMs && needed <= TIME_MS_MAX) {
    periodMs = Math.ceil(needed);
    needed = requiredPeriodMs({ ...setting, periodMs });
  }
  return needed <= periodMs ? periodMs : undefined;
}
