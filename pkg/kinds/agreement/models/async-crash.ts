/** `async-crash`: results also say how many rounds any algorithm needs. */
import { lowerBoundRounds } from '../../../algorithms/agreement/bounds/lower-bound.ts';
import { PLAIN, type ModelSupport } from './model.ts';

export const asyncCrashSupport: ModelSupport = {
  ...PLAIN,
  contraction: {
    ...PLAIN.contraction,
    lowerBoundText: (setting, spread, epsilon) =>
      `in the worst case, every algorithm needs at least ${lowerBoundRounds(setting, spread, epsilon)} (Abraham and Stern 2026)`,
  },
};
