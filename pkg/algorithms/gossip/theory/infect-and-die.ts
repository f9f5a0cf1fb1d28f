/**
 * The exact reach of infect-and-die (`mongering/spec.ts`): every node that receives a rumor sends it once to
 * `fanOut` different others, each with the same probability.
 *
 * The order in which informed nodes send does not change the final result, so let them send one by one. When c
 * nodes know the rumor, the next sender draws `fanOut` of the other n - 1 nodes, of which n - c do not know it.
 * That number is hypergeometric, and each of these receives the rumor with probability 1 - loss. The process
 * ends when all informed nodes have sent.
 *
 * Source of the argument about the order: D. Ludwig 1975, "Final size distribution for epidemics". For large n:
 * A.-M. Kermarrec, L. Massoulie, A. Ganesh 2003, "Probabilistic reliable dissemination in large-scale systems".
 */
import { addProbability, binomial, meanOf, type Probabilities } from './distribution.ts';
import { itemAt } from '../../../core/item-at.ts';

interface InfectAndDieModel {
  /** The number of nodes including the origin, at least 1. */
  readonly n: number;
  /** The number of peers that each node sends to, an integer. More than n - 1 means n - 1. */
  readonly fanOut: number;
  /** The probability that a message is lost, in [0, 1). */
  readonly loss: number;
}

/** How far a rumor spreads. */
export interface Reach {
  /** The distribution of the number of nodes that know the rumor at the end, including the origin: entries 0 to n. */
  readonly nodes: Probabilities;
  /** The expected share of nodes that know it at the end. */
  readonly coverage: number;
  /** The probability that all nodes know it. */
  readonly all: number;
}

/** Above this size, `infectAndDieReach` takes too long. */
export const REACH_NODES_MAX = 2000;

/** O(n^2 fanOut) time, O(n fanOut) memory. */
export function infectAndDieReach({ n, fanOut, loss }: InfectAndDieModel): Reach {
  const fresh = Array.from({ length: n + 1 }, (_, informed) =>
    informed === 0 ? new Float64Array(1) : newlyInformed({ n, fanOut, loss }, informed),
  );
  const nodes = new Float64Array(n + 1);
  let byInformed = new Float64Array(n + 1);
  byInformed[1] = 1;
  for (let senders = 0; senders < n; senders++) {
    const next = new Float64Array(n + 1);
    for (let c = senders + 1; c <= n; c++) {
      const probability = itemAt(byInformed, c);
      if (probability === 0) continue;
      const steps = fresh[c] ?? next;
      for (let more = 0; more < steps.length; more++) {
        addProbability(next, c + more, probability * (steps[more] ?? 0));
      }
    }
    // All informed nodes have sent.
    nodes[senders + 1] = itemAt(next, senders + 1);
    next[senders + 1] = 0;
    byInformed = next;
  }
  return reachOf(nodes);
}

/** @param nodes As in `Reach`. */
export function reachOf(nodes: Probabilities): Reach {
  const n = nodes.length - 1;
  return { nodes, coverage: meanOf(nodes) / n, all: itemAt(nodes, n) };
}

/** The distribution of the number of newly informed nodes after one sender, when `informed` nodes know the rumor. */
function newlyInformed({ n, fanOut, loss }: InfectAndDieModel, informed: number): Probabilities {
  const targets = Math.min(fanOut, n - 1);
  const most = Math.min(targets, n - informed);
  // How many of the drawn nodes do not know the rumor yet.
  let drawn = new Float64Array(most + 1);
  drawn[0] = 1;
  for (let draw = 0; draw < targets; draw++) {
    const next = new Float64Array(most + 1);
    for (let got = 0; got <= Math.min(draw, most); got++) {
      const hit = (n - informed - got) / (n - 1 - draw);
      if (got < most) addProbability(next, got + 1, (drawn[got] ?? 0) * hit);
      addProbability(next, got, (drawn[got] ?? 0) * Math.max(0, 1 - hit));
    }
    drawn = next;
  }
  if (loss === 0) return drawn;
  const result = new Float64Array(most + 1);
  for (let got = 0; got <= most; got++) {
    const arrived = binomial(got, 1 - loss);
    for (let more = 0; more <= got; more++) {
      addProbability(result, more, (drawn[got] ?? 0) * (arrived[more] ?? 0));
    }
  }
  return result;
}
