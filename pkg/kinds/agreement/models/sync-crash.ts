/**
 * In `sync-crash`, a round's contraction factor depends on how many nodes crash in that round. We count a crash in the
 * last round that the node reported. That's accurate because a node records each round before it sends in that round.
 */
import { crashRoundFactor } from '../../../algorithms/agreement/models/factors.ts';
import { checkResilience } from '../../../algorithms/agreement/bounds/resilience.ts';
import { settingOfPlan } from '../../../algorithms/agreement/plan.ts';
import { PLAIN, type ModelSupport } from './model.ts';

export const syncCrashSupport: ModelSupport = {
  ...PLAIN,
  contraction: {
    ...PLAIN.contraction,
    roundFactor(history, row) {
      const setting = settingOfPlan(history.plan);
      if (setting.rule === 'own') return PLAIN.contraction.roundFactor(history, row);
      if (!checkResilience(setting, 'rounds').holds) return undefined;
      const crashing = history.honest.filter(
        ({ dead, lastRound }) => dead && lastRound === row.round,
      );
      return crashRoundFactor(setting.rule, setting.f, row.values.size, crashing.length);
    },
  },
};
