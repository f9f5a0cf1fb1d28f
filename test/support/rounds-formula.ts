/** The published formulas that tests and the manual compare the exact distribution with. */
import type { MongeringMode } from '../../pkg/algorithms/gossip/mongering/settings.ts';

/** The expected number of rounds for any number of nodes, by formula, up to a constant. `theory/rounds.ts` gives the sources. */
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
