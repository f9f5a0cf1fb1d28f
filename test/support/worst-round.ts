/**
 * Finds the worst case for one round by exhaustive search. The search relies only on the definitions of the models, so
 * it's independent of the formulas behind `provenFactor`.
 *
 * Inputs and Byzantine values are limited to 0 and 1, which is sufficient for the built-in rules. For a fixed number of
 * values, each rule is linear in the sorted values, so it commutes with thresholding, and a spread over real values is
 * an average of spreads over thresholded values. A custom rule might do worse on other inputs.
 */
import { rational } from '../../pkg/algorithms/agreement/arithmetic.ts';
import type { FaultMix, Model, AgreementSetting } from '../../pkg/algorithms/agreement/plan.ts';
import { ONE, ZERO, compare, sub, type Rational } from '../../pkg/core/rational.ts';
import { getOrInsert } from '../../pkg/core/maps.ts';
import { lowestAndHighest } from '../../pkg/algorithms/agreement/spread.ts';

/** A multiset of zeros and ones: the inputs of some nodes, or the values that a node has received. */
export interface BitCounts {
  readonly zeros: number;
  readonly ones: number;
}

/** The values that one node might have received by the end of a round. */
interface NodeView extends BitCounts {
  /** The node's own input, which is included in the counts. */
  readonly own: number;
}

/** One assignment of inputs to the surviving correct nodes, with every view that any of those nodes could have. */
interface Scenario extends BitCounts {
  /** The inputs of the nodes that crash in the round. */
  readonly dying?: BitCounts;
  readonly views: readonly NodeView[];
}

/** Computes a node's next value from a multiset of zeros and ones. */
export type NextValue = (received: readonly number[], own: number) => Rational;

/** A node's view at the end of a round, and the value it computes from that view. */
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
  /** An execution whose spread changes by exactly `factor`. Absent if `factor` is 0. */
  readonly parting?: Divergence;
  /** Whether validity holds: if all inputs are equal, every node keeps that value. */
  readonly valid: boolean;
}

/** Finds the worst round for `n` nodes with up to f faults (or exactly `crashing` crashes, for sync-crash). */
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

/** Wraps a rule as a memoized function of a node's view. */
export function nextValueByView(next: NextValue): (held: NodeView) => Rational {
  const cache = new Map<string, Rational>();
  return ({ own, zeros, ones }) =>
    getOrInsert(cache, `${own},${zeros},${ones}`, () =>
      next([...copies(1, ones), ...copies(0, zeros)], own),
    );
}

/** Returns candidate pairs of distinct nodes. The pair whose next values differ the most is always included. */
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
  if (worlds === undefined) throw new RangeError(`Worst-case search doesn't support ${model}`);
  return worlds(n, f, crashing);
}

/** Lists the scenarios in which each Byzantine node can send a different value to each recipient. */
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
  // We don't need to model crashes, because delaying f messages to each node has the same effect.
  'async-crash': (n, f) =>
    splits(n).map((all) => ({
      ...all,
      views: distinctInputs(all).flatMap((own) =>
        subsetsWithOwn(all, own, n - f).map((chosen) => viewOf(own, chosen)),
      ),
    })),
  'sync-byzantine': byzantineScenarios,
  'sync-mixed': byzantineScenarios,
  // Gradecast has the same worst case, because a node that doesn't grade a Byzantine value substitutes 0 for it.
  'sync-gradecast': byzantineScenarios,
  // Count faulty nodes' inputs and views too, because a node that omits messages must still reach agreement.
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

/** Benign nodes are silent, symmetric nodes send everyone the same value, and asymmetric nodes can equivocate. */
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

/** Lists every way to assign 0 or 1 to `count` nodes, ignoring order. */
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
