/** For `async-crash`, results also include a lower bound on the number of rounds that any algorithm needs. */
import { lowerBoundRounds } from '../../../algorithms/agreement/bounds/lower-bound.ts';
import { PLAIN, type ModelSupport } from './model.ts';

export const asyncCrashSupport: ModelSupport = {
  ...PLAIN,
  contraction: {
    ...PLAIN.contraction,
    lowerBoundText: (setting, spread, epsilon) =>
      `In the worst case, any algorithm needs ${lowerBoundRounds(setting, spread, epsilon)} or more rounds (Abraham and Stern 2026).`,
  },
};
