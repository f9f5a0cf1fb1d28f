/**
 * Finds the worst case of one round by exhaustive search. It uses only the definition of the models, and none of
 * the formulas behind `provenFactor`.
 *
 * Inputs and lies are 0 or 1 only. That is enough for the built-in rules: for a given number of values each rule
 * is linear in the sorted values, so it commutes with thresholding, and a spread over real values is an average
 * of spreads over thresholded values. A user-defined rule may do worse for other inputs.
 */
import { rational } from '../arithmetic.ts';
import type { FaultMix, Model, AgreementSetting } from '../plan.ts';
import { ONE, ZERO, compare, sub, type Rational } from '../../../core/rational.ts';
import { getOrInsert } from '../../../core/maps.ts';
import { lowestAndHighest } from '../spread.ts';

/** A multiset of zeros and ones: the inputs of some nodes, or the values that a node has received. */
export interface BitCounts {
  readonly zeros: number;
  readonly ones: number;
}

/** The values that one node may hold at the end of a round. */
interface NodeView extends BitCounts {
  /** The node's own input, which is included in the counts. */
  readonly own: number;
}

/** One choice of inputs for the surviving correct nodes, with every view that one of these nodes may get. */
interface Scenario extends BitCounts {
  /** The inputs of the nodes that crash in the round. */
  readonly dying?: BitCounts;
  readonly views: readonly NodeView[];
}

/** How a node turns a multiset of 0 and 1 into its next value. */
export type NextValue = (received: readonly number[], own: number) => Rational;

/** A node's view at the end of a round, and the next value that follows from it. */
export interface NodeOutcome {
  readonly held: NodeView;
  readonly value: Rational;
}

/** The two nodes whose values differ most after a round. */
interface Divergence {
  /** The inputs of all correct nodes. */
  readonly inputs: BitCounts;
  readonly low: NodeOutcome;
  readonly high: NodeOutcome;
}

export interface WorstRound {
  /** Largest spread(after) / spread(before). */
  readonly factor: Rational;
  /** An execution that attains the factor; absent when the factor is 0. */
  readonly parting?: Divergence;
  /** Validity: whether nodes with equal inputs always keep that value. */
  readonly valid: boolean;
}

/** The worst round of `n` nodes of which at most f (sync-crash: exactly `crashing`) fail. */
export function worstRound(
  setting: Pick<AgreementSetting, 'model' | 'n' | 'f' | 'mixed'>,
  next: NextValue,
  crashing = setting.f,
): WorstRound {
  const cached = nextValueByView(next);
  let worst: Omit<WorstRound, 'valid'> = { factor: ZERO };
  let valid = true;
  for (const scenario of scenariosOf(setting, crashing)) {
    const inputs = sum(scenario, scenario.dying ?? NONE);
    if (hasBothValues(inputs)) {
      for (const [low, high] of extremePairs(scenario, cached)) {
        const factor = sub(high.value, low.value);
        if (compare(factor, worst.factor) > 0) worst = { factor, parting: { inputs, low, high } };
      }
    } else {
      const agreed = scenario.zeros > 0 ? ZERO : ONE;
      valid &&= scenario.views.every((held) => rational.equals(cached(held), agreed));
    }
  }
  return { ...worst, valid };
}

/** Turns a rule into a function of a node's view, which computes each result only once. */
export function nextValueByView(next: NextValue): (held: NodeView) => Rational {
  const cache = new Map<string, Rational>();
  return ({ own, zeros, ones }) =>
    getOrInsert(cache, `${own},${zeros},${ones}`, () =>
      next([...copies(1, ones), ...copies(0, zeros)], own),
    );
}

/** Candidate pairs of distinct nodes, among them the pair whose next values differ most. */
function extremePairs(
  { zeros, ones, views }: Scenario,
  next: (held: NodeView) => Rational,
): readonly (readonly [low: NodeOutcome, high: NodeOutcome])[] {
  const [ofZeros, ofOnes] = [0, 1].map((own) =>
    lowestAndHighest(
      views.filter((held) => held.own === own).map((held) => ({ held, value: next(held) })),
      (a, b) => compare(a.value, b.value),
    ),
  );
  const pairs = [
    [ofZeros?.low, ofOnes?.high],
    [ofOnes?.low, ofZeros?.high],
    // Two nodes with the same input.
    ...(zeros > 1 ? [[ofZeros?.low, ofZeros?.high]] : []),
    ...(ones > 1 ? [[ofOnes?.low, ofOnes?.high]] : []),
  ];
  return pairs.flatMap(([low, high]) =>
    low === undefined || high === undefined ? [] : [[low, high] as const],
  );
}

type ScenarioSource = (n: number, f: number, crashing: number) => Scenario[];

export function scenariosOf(
  { model, n, f, mixed }: Pick<AgreementSetting, 'model' | 'n' | 'f' | 'mixed'>,
  crashing: number,
): readonly Scenario[] {
  if (mixed !== undefined) return mixedScenarios(n, mixed);
  const worlds = SCENARIOS[model];
  if (worlds === undefined) throw new RangeError(`no search is written for ${model}`);
  return worlds(n, f, crashing);
}

/** Each liar may send a different value to each node. */
const byzantineScenarios: ScenarioSource = (n, f) =>
  mixedScenarios(n, { asymmetric: f, symmetric: 0, benign: 0 });

const SCENARIOS: Readonly<Partial<Record<Model, ScenarioSource>>> = {
  'sync-crash': (n, _, crashing) =>
    splits(n - crashing).flatMap((alive) =>
      splits(crashing).map((dying) => ({
        ...alive,
        dying,
        views: subsets(dying).flatMap((heard) =>
          distinctInputs(alive).map((own) => viewOf(own, alive, heard)),
        ),
      })),
    ),
  // No crash is needed: delaying f messages to each node has the same effect.
  'async-crash': (n, f) =>
    splits(n).map((all) => ({
      ...all,
      views: distinctInputs(all).flatMap((own) =>
        subsetsWithOwn(all, own, n - f).map((chosen) => viewOf(own, chosen)),
      ),
    })),
  'sync-byzantine': byzantineScenarios,
  'sync-mixed': byzantineScenarios,
  // If a liar is not graded everywhere, some nodes hold a 0 in place of its value.
  'sync-gradecast': byzantineScenarios,
  // Faulty nodes reach only some of the others, but their values are valid, and they must agree as well.
  'sync-omission': (n, f) =>
    splits(n - f).flatMap((reaching) =>
      splits(f).map((faulty) => ({
        ...sum(reaching, faulty),
        views: subsets(faulty).flatMap((heard) =>
          [...distinctInputs(reaching), ...distinctInputs(heard)].map((own) =>
            viewOf(own, reaching, heard),
          ),
        ),
      })),
    ),
  'async-byzantine': (n, f) =>
    splits(n - f).map((correct) => ({
      ...correct,
      views: subsets({ zeros: f, ones: f })
        .filter((lies) => lies.zeros + lies.ones <= f)
        .flatMap((lies) => {
          const heard = n - f - lies.zeros - lies.ones;
          return distinctInputs(correct).flatMap((own) =>
            subsetsWithOwn(correct, own, heard).map((chosen) => viewOf(own, chosen, lies)),
          );
        }),
    })),
};

/** Benign nodes are silent, symmetric nodes send one lie to all, and asymmetric nodes any lie to each node. */
function mixedScenarios(n: number, { asymmetric, symmetric, benign }: FaultMix): Scenario[] {
  return splits(n - asymmetric - symmetric - benign).flatMap((correct) =>
    splits(symmetric).map((symmetricLies) => ({
      ...correct,
      views: splits(asymmetric).flatMap((lies) =>
        distinctInputs(correct).map((own) => viewOf(own, correct, symmetricLies, lies)),
      ),
    })),
  );
}

const NONE: BitCounts = { zeros: 0, ones: 0 };

const copies = (value: number, count: number): number[] =>
  Array.from({ length: count }, () => value);
const hasBothValues = ({ zeros, ones }: BitCounts): boolean => zeros > 0 && ones > 0;

/** Every way to give `count` nodes an input. */
function splits(count: number): BitCounts[] {
  return Array.from({ length: count + 1 }, (_, ones) => ({ zeros: count - ones, ones }));
}

/** Every sub-multiset of these values. */
function subsets({ zeros, ones }: BitCounts): BitCounts[] {
  return Array.from({ length: zeros + 1 }, (_, z) =>
    Array.from({ length: ones + 1 }, (__, o) => ({ zeros: z, ones: o })),
  ).flat();
}

/** Every sub-multiset of `size` values that contains `own`. */
function subsetsWithOwn(from: BitCounts, own: number, size: number): BitCounts[] {
  return splits(size).filter(
    ({ zeros, ones }) =>
      zeros <= from.zeros && ones <= from.ones && (own === 0 ? zeros > 0 : ones > 0),
  );
}

function distinctInputs({ zeros, ones }: BitCounts): number[] {
  return [...(zeros > 0 ? [0] : []), ...(ones > 0 ? [1] : [])];
}

function viewOf(own: number, ...parts: readonly BitCounts[]): NodeView {
  return { own, ...sum(...parts) };
}

function sum(...parts: readonly BitCounts[]): BitCounts {
  return {
    zeros: parts.reduce((total, { zeros }) => total + zeros, 0),
    ones: parts.reduce((total, { ones }) => total + ones, 0),
  };
}
