/**
 * The number of rounds until all nodes know a rumor, with push, pull and push-pull of fan-out 1 (`mongering`,
 * stop `never`). In every round each node contacts one random other. With push, informed nodes send the rumor;
 * with pull, the others ask for it. A round spreads only what was known at its start.
 *
 * The exact distribution comes from a Markov chain over the number c of informed nodes. Each uninformed node
 * contacts an informed one with probability c / (n - 1). Then the contacts of informed nodes reach, one by one,
 * a node that is still uninformed with probability (uninformed so far) / (n - 1).
 *
 * For many nodes: push log2 n + ln n (B. Pittel 1987, "On spreading a rumor"), pull log2 n + log2 ln n,
 * push-pull log3 n + log2 ln n (R. Karp et al. 2000, "Randomized rumor spreading"; B. Doerr, A. Kostrygin 2017,
 * "Randomized rumor spreading revisited"). Each holds up to a constant: 1 to 2 more rounds for push and pull,
 * less than one for push-pull.
 */
import type { MongeringMode } from '../mongering/settings.ts';
import { addProbability, binomial, type Probabilities } from './distribution.ts';
import { itemAt } from '../../../core/item-at.ts';

/** The most nodes for which the chain is computed: it takes some seconds at most. */
export const EXACT_NODES_MAX = 1000;

interface RoundsModel {
  readonly mode: MongeringMode;
  /** The number of nodes, from 2 to `EXACT_NODES_MAX`. */
  readonly n: number;
  /** The probability that a message is lost, in [0, 1). A pull takes two messages, a request and a reply. */
  readonly loss: number;
}

/** The distribution ends where the remaining probability is below this. */
const TAIL = 1e-12;

/** The distribution of the first round after which all nodes know the rumor. O(n^3). */
export function roundsToInformAll({ mode, n, loss }: RoundsModel): Probabilities {
  const rows = Array.from({ length: n }, (_, informed) =>
    informed === 0 ? new Float64Array(1) : afterRound({ mode, n, loss }, informed),
  );
  const result: number[] = [0];
  let byInformed = new Float64Array(n + 1);
  byInformed[1] = 1;
  for (let rest = 1; rest > TAIL;) {
    const next = new Float64Array(n + 1);
    for (let c = 1; c < n; c++) {
      const probability = itemAt(byInformed, c);
      const row = rows[c] ?? next;
      // Even many such terms together do not change any digit that is kept.
      if (probability < TAIL / n / n) continue;
      for (let more = 0; more < row.length; more++) {
        addProbability(next, c + more, probability * (row[more] ?? 0));
      }
    }
    const done = itemAt(next, n);
    result.push(done);
    next[n] = 0;
    rest = next.reduce((sum, probability) => sum + probability, 0);
    byInformed = next;
  }
  return Float64Array.from(result);
}

/**
 * The distribution of the number of newly informed nodes in a round that begins with `informed` informed nodes:
 * entries 0 to n - informed.
 */
function afterRound({ mode, n, loss }: RoundsModel, informed: number): Probabilities {
  const uninformed = n - informed;
  const pullHit = (informed / (n - 1)) * (1 - loss) ** 2;
  let fresh = mode === 'push' ? new Float64Array(uninformed + 1) : binomial(uninformed, pullHit);
  if (mode === 'push') fresh[0] = 1;
  if (mode === 'pull') return fresh;
  for (let call = 0; call < informed; call++) {
    const next = new Float64Array(uninformed + 1);
    for (let more = 0; more <= uninformed; more++) {
      const probability = fresh[more] ?? 0;
      if (probability === 0) continue;
      const hit = ((uninformed - more) / (n - 1)) * (1 - loss);
      addProbability(next, more, probability * (1 - hit));
      if (more < uninformed) addProbability(next, more + 1, probability * hit);
    }
    fresh = next;
  }
  return fresh;
}
