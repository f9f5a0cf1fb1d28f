/**
 * Predicts how many nodes receive a rumor in one step, given how many are spreading it. The model applies to complete
 * graphs of any size, and allows for message loss and crashed nodes. A step is one hop for `spec`
 * (`mongering/spec.ts`), or one round for push, pull, and push-pull with a fan-out of 1 (`mongering/mongering.ts`).
 *
 * The exact distributions for a whole run (`infect-and-die.ts`, `rounds.ts`) are too slow to compute for large n. Given
 * the state before a step, however, we can compute that step's exact mean and a simple bound on the probability of the
 * observed result. Runs are therefore compared with the theory one step at a time.
 */
import type { MongeringMode } from '../mongering/settings.ts';
import { infectAndDieReach, REACH_NODES_MAX, type Reach } from './infect-and-die.ts';
import { roundsToInformAll } from './rounds.ts';
import { meanOf } from './distribution.ts';

export interface SpreadingModel {
  readonly mode: 'spec' | MongeringMode;
  /** The number of nodes, at least 2. This includes crashed nodes, because senders don't know which have crashed. */
  readonly n: number;
  /** How many distinct peers a node contacts per step. */
  readonly fanOut: number;
  /** The probability that a message is lost, in [0, 1). */
  readonly loss: number;
}

/** The state before a step. */
export interface GrowthStep {
  /** The number of live nodes that are spreading the rumor in this step. */
  readonly telling: number;
  /** The number of uninformed live nodes. */
  readonly lacking: number;
}

/** Returns the probability that an uninformed node receives the rumor in this step. */
export function hearingProbability(
  { mode, n, fanOut, loss }: SpreadingModel,
  telling: GrowthStep['telling'],
): number {
  const arrives = 1 - loss;
  const pushHit = Math.min(1, (fanOut * arrives) / (n - 1));
  const pushMiss = mode === 'pull' ? 1 : (1 - pushHit) ** telling;
  // Both the request and its response have to arrive.
  const pullHit = mode === 'pull' || mode === 'push-pull' ? (telling / (n - 1)) * arrives ** 2 : 0;
  return 1 - pushMiss * (1 - pullHit);
}

/**
 * Returns an upper bound on the probability that a step deviates from its mean at least as far as `heard` does, in the
 * same direction. When one node receives the rumor, the others become less likely to receive it, so the Chernoff bound
 * for independent nodes still holds (D. Dubhashi, D. Ranjan 1998, "Balls and bins: a study in negative dependence").
 * While only a few nodes are spreading the rumor, we get a tighter bound by treating each message as a trial instead
 * of each node. That works because we know lower and upper limits on the probability that a message informs a new node.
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

/** Computes the Chernoff bound for the number of successes in independent trials. */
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

/** A step, along with the number of nodes that first received the rumor during that step. */
export interface MeasuredStep extends GrowthStep {
  readonly heard: number;
}

/**
 * Returns an upper bound on the probability that a rumor deviates from the model as much as it did in these steps,
 * either in a single step or in total. The total is bounded by Bernstein's inequality for martingales (D. Freedman
 * 1975, "On tail probabilities for martingales").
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
  // Take a union bound over both tails of each step and of the total.
  return Math.min(1, 2 * (steps.length + 1) * Math.min(sum, ...single));
}

/** An expected node count below this value is treated as zero. */
const NEGLIGIBLE_NODES = 1e-3;

/** Limits the number of steps to compute, because a rumor can grow extremely slowly. */
const STEPS_MAX = 10_000;

/**
 * Returns the number of informed live nodes after each step, assuming that every step matches its mean. Entry 0 is the
 * initial state, and the list ends when no more nodes are expected to receive the rumor. This model ignores the chance
 * that the rumor dies out in its first few steps.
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
 * The branching approximation requires (R - 1)^3 n to be large, where each node informs R others. Near R = 1, small and
 * large outbreaks are indistinguishable (A. Martin-Löf 1998, "The final size of a nearly critical epidemic").
 */
const SUPERCRITICAL_MIN = 50;

/**
 * Returns the expected reach of infect-and-die (`spec`) among the live nodes. We assume that a rumor either dies out
 * early, like a branching process, or grows as expected. Returns undefined if neither this nor the exact model applies.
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
  // Nodes miss the rumor independently, so the number of uninformed nodes is approximately Poisson distributed.
  return {
    coverage: (1 - extinction) * (1 - missed / living),
    all: (1 - extinction) * Math.exp(-missed),
  };
}

/** At this many nodes or more, a rumor's first rounds no longer depend on the size of the network. */
const CALIBRATION_NODES = 256;

/**
 * Returns the expected number of rounds until all live nodes are informed. The last nodes are informed independently,
 * so if a round leaves x uninformed nodes on average, there are none left with probability e^-x. Bad luck in the first
 * rounds adds a delay that doesn't depend on n, so we take that delay from the exact model of a small network.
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
