/**
 * How many nodes hear a rumor in one step, given how many spread it: on complete graphs of any size, even if
 * messages are lost and nodes are dead. A step is a hop with `spec` (`mongering/spec.ts`), and a round with
 * push, pull and push-pull of fan-out 1 (`mongering/mongering.ts`).
 *
 * The exact distributions of a whole run (`infect-and-die.ts`, `rounds.ts`) take too long for many nodes. Given
 * the state before a step, the mean of that step is exact here too, and the probability of the measured result
 * has a simple bound. So a run is compared with theory step by step.
 */
import type { MongeringMode } from '../mongering/settings.ts';
import { infectAndDieReach, REACH_NODES_MAX, type Reach } from './infect-and-die.ts';
import { roundsToInformAll } from './rounds.ts';
import { meanOf } from './distribution.ts';

export interface SpreadingModel {
  readonly mode: 'spec' | MongeringMode;
  /** The number of nodes, dead ones included, as nodes do not know which are dead; at least 2. */
  readonly n: number;
  /** How many different peers a node contacts in a step. */
  readonly fanOut: number;
  /** The probability that a message is lost, in [0, 1). */
  readonly loss: number;
}

/** The state before a step. */
export interface GrowthStep {
  /** The live nodes that spread the rumor in this step. */
  readonly telling: number;
  /** The live nodes that do not know the rumor. */
  readonly lacking: number;
}

/** The probability that a node that lacks the rumor hears it in this step. */
export function hearingProbability(
  { mode, n, fanOut, loss }: SpreadingModel,
  telling: GrowthStep['telling'],
): number {
  const arrives = 1 - loss;
  const pushHit = Math.min(1, (fanOut * arrives) / (n - 1));
  const pushMiss = mode === 'pull' ? 1 : (1 - pushHit) ** telling;
  // A request and its answer have to arrive.
  const pullHit = mode === 'pull' || mode === 'push-pull' ? (telling / (n - 1)) * arrives ** 2 : 0;
  return 1 - pushMiss * (1 - pullHit);
}

/**
 * An upper bound for the probability that a step deviates from its mean at least as far as `heard` does, on the
 * same side. One node hearing a rumor makes it less likely for others, so Chernoff's bound for independent nodes
 * holds (D. Dubhashi, D. Ranjan 1998, "Balls and bins: a study in negative dependence"). While few nodes spread
 * the rumor, the same bound applied to the messages is tighter: the probability that a message informs a new
 * node has known lower and upper limits.
 */
export function stepTailBound(spreading: SpreadingModel, step: GrowthStep, heard: number): number {
  const { mode, n, fanOut, loss } = spreading;
  const { telling, lacking } = step;
  const byNodes = binomialBound(lacking, hearingProbability(spreading, telling), heard);
  if (mode === 'pull' || mode === 'push-pull') return byNodes;
  const messages = telling * fanOut;
  const [least, most] = [lacking - heard, lacking].map((left) => ((1 - loss) * left) / (n - 1));
  const share = heard / messages;
  if (least === undefined || most === undefined || messages === 0) return byNodes;
  if (share >= least && share <= most) return byNodes;
  return Math.min(byNodes, binomialBound(messages, share < least ? least : most, heard));
}

/** Chernoff's bound for a number of successes in independent trials. */
function binomialBound(trials: number, probability: number, successes: number): number {
  if (trials === 0) return successes === 0 ? 1 : 0;
  const share = successes / trials;
  const divergence =
    divergenceTerm(share, probability) + divergenceTerm(1 - share, 1 - probability);
  return Math.min(1, Math.exp(-trials * divergence));
}

function divergenceTerm(share: number, probability: number): number {
  return share <= 0 ? 0 : share * Math.log(share / probability);
}

/** A step, with the number of nodes that heard the rumor in it. */
export interface MeasuredStep extends GrowthStep {
  readonly heard: number;
}

/**
 * An upper bound for the probability that a rumor deviates from theory as far as in these steps, either in a
 * single step or in their sum. For the sum this is Bernstein's bound for martingales (D. Freedman 1975, "On tail
 * probabilities for martingales").
 */
export function growthTailBound(spreading: SpreadingModel, steps: readonly MeasuredStep[]): number {
  const single = steps.map((step) => stepTailBound(spreading, step, step.heard));
  let [distance, variance] = [0, 0];
  for (const { telling, lacking, heard } of steps) {
    const probability = hearingProbability(spreading, telling);
    distance += heard - lacking * probability;
    variance += lacking * probability * (1 - probability);
  }
  const sum =
    distance === 0 ? 1 : Math.exp(-(distance ** 2) / 2 / (variance + Math.abs(distance) / 3));
  // Both sides of the mean count, for each step and for the sum.
  return Math.min(1, 2 * (steps.length + 1) * Math.min(sum, ...single));
}

/** An expected number of nodes below this counts as none. */
const NEGLIGIBLE_NODES = 1e-3;

/** The most steps that are computed: a rumor may hardly grow. */
const STEPS_MAX = 10_000;

/**
 * How many live nodes know the rumor after each step, if every step goes as expected: entry 0 is the start. The
 * list ends when no further node is expected to hear the rumor. The model ignores that a rumor may die out in
 * its first steps.
 */
export function expectedGrowth(spreading: SpreadingModel, living: number): readonly number[] {
  const growth = [1];
  let [telling, informed] = [1, 1];
  while (growth.length <= STEPS_MAX) {
    const heard = (living - informed) * hearingProbability(spreading, telling);
    if (heard < NEGLIGIBLE_NODES) break;
    informed += heard;
    telling = spreading.mode === 'spec' ? heard : informed;
    growth.push(informed);
  }
  return growth;
}

/**
 * The branching approximation needs (R - 1)^3 n to be large, where each node informs R others. Closer to R = 1, small and
 * large outbreaks can't be told apart (A. Martin-Löf 1998, "The final size of a nearly critical epidemic").
 */
const SUPERCRITICAL_MIN = 50;

/**
 * The expected reach of `spec` among the live nodes. A rumor either dies out in its first hops, like a branching process,
 * or grows as expected. Undefined if neither that nor the exact theory applies.
 */
export function expectedReachOf(
  spreading: SpreadingModel,
  living: number,
): Pick<Reach, 'coverage' | 'all'> | undefined {
  const { n, fanOut, loss } = spreading;
  if (living === n && n <= REACH_NODES_MAX) return infectAndDieReach(spreading);
  const arrives = ((1 - loss) * (living - 1)) / (n - 1);
  if ((fanOut * arrives - 1) ** 3 * living < SUPERCRITICAL_MIN) return undefined;
  let extinction = 0;
  for (let step = 0; step < STEPS_MAX; step++)
    extinction = (1 - arrives * (1 - extinction)) ** fanOut;
  const missed = living - (expectedGrowth(spreading, living).at(-1) ?? 0);
  // Misses are independent, so their number is about Poisson distributed.
  return {
    coverage: (1 - extinction) * (1 - missed / living),
    all: (1 - extinction) * Math.exp(-missed),
  };
}

/** Enough nodes that the first rounds of a rumor are the same as in any larger network. */
const CALIBRATION_NODES = 256;

/**
 * The expected number of rounds until all live nodes know the rumor. The last nodes hear it independently of each
 * other, so after a round that leaves x uninformed nodes on average, all know it with probability e^-x. Bad luck in the
 * first rounds adds a delay that doesn't depend on n, so we take that from the exact theory of a small network.
 */
export function expectedRounds(
  spreading: SpreadingModel & { readonly mode: MongeringMode },
  living: number,
): number {
  const small = { ...spreading, n: CALIBRATION_NODES };
  const delay = meanOf(roundsToInformAll(small)) - roundsOfMeanGrowth(small, small.n);
  return roundsOfMeanGrowth(spreading, living) + delay;
}

function roundsOfMeanGrowth(spreading: SpreadingModel, living: number): number {
  return expectedGrowth(spreading, living).reduce(
    (sum, informed) => sum + 1 - Math.exp(informed - living),
    0,
  );
}
