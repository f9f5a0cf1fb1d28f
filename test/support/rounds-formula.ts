/**
 * Published formulas for the number of rounds that a rumor needs to reach every node. Tests and the manual compare them
 * with the exact distribution.
 */
import type { MongeringMode } from '../../pkg/algorithms/gossip/mongering/settings.ts';

/**
 * Returns the asymptotic expected number of rounds for n nodes, up to an additive constant. See `theory/rounds.ts` for
 * sources.
 */
export function roundsFormula(mode: MongeringMode, n: number): number {
  switch (mode) {
    case 'push':
      return Math.log2(n) + Math.log(n);
    case 'pull':
      return Math.log2(n) + Math.log2(Math.log(n));
    case 'push-pull':
      return Math.log(n) / Math.log(3) + Math.log2(Math.log(n));
  }
}
