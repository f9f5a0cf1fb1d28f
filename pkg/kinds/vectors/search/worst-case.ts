/** Spells out a rule's worst round on points as settings, so that either engine can run it. */
import { Random } from '../../../core/random.ts';
import { toNumber, fromNumber } from '../../../core/rational.ts';
import {
  cornersOf,
  type Vector,
  isSameVector,
  lieToJson,
} from '../../../algorithms/vectors/vector.ts';
import { bundle } from '../../../experiment/user-code/bundle.ts';
import {
  type Predict,
  type PointGoal,
  type WorstRounds,
  worstRounds,
  poisonedRound,
  refutedBy,
  type RoundShape,
} from './worst-round.ts';
import { type VectorsConfig, settingNumber, inputDimension } from '../schema.ts';
import { POINT_GOALS } from '../../../experiment/schema/sections/faults.ts';
import { invariant } from '../../../core/errors.ts';
import { boundsOfInputs } from '../../../core/generated-inputs.ts';
import { vectorsOf } from '../history.ts';
import { byzantineIds, nodeIds, rosterOf } from '../../../experiment/schema/nodes.ts';
import { HOLD_MS } from '../../../experiment/schema/sections/adversaries.ts';
import { holdMsFor, timeLimitFor } from '../../../experiment/rounds/attack-settings.ts';
import { itemAt } from '../../../core/item-at.ts';
import { topologiesIn } from '../../../experiment/schema/sections/topology.ts';
import { drawnTopology } from '../../../experiment/rounds/graphs.ts';
import { negligibleDistance, type Ratio } from '../checks/yardstick.ts';
import { DEFAULT_STRATEGY } from '../../../faults/adversaries/names.ts';
import { isSynchronous } from '../../../algorithms/agreement/protocol.ts';
import { RULE_FIELD, vectorsPlan } from '../plan.ts';
import { memoizeByValue } from '../../../core/memoize.ts';
import {
  type VectorsPlan,
  dimensionOf,
  hasKappa,
  isOnGraph,
  toleratesLies,
} from '../../../algorithms/vectors/plan.ts';
import { nextPoint } from '../../../algorithms/vectors/rules.ts';
import { loadFunction, ownPointRule } from '../user-code.ts';
import { RuleError } from '../../../user-code/rules/value-function.ts';
import { withTicks } from '../../../user-code/sandbox/step-limit.ts';
import { isArray } from '../../../core/json.ts';
import { castsOf } from './casts.ts';
import { worstProgress } from '../../../experiment/search/worst-progress.ts';
import type { RoundCase } from './starting-cases.ts';

/**
 * Replaces `faults.worstCase` with the settings that it stands for.
 * @param climbSeed Lets many runs share one climb.
 */
export function withWorstPoints(
  config: VectorsConfig,
  seed: number,
  climbSeed = seed,
): VectorsConfig {
  const { worstCase = false } = config.faults;
  if (worstCase === false) return config;
  const problem = problemOf(config, seed, climbSeed);
  const found = search(problem);
  // With `true`, a claim that can be refuted comes first. A sweep gets its metrics from the other runs.
  const refuted = POINT_GOALS.find(
    (goal) => (found[goal]?.[goal] ?? 0) > (claimOf(config, goal) ?? Infinity),
  );
  const isPoisoned = worstCase === true && refuted === undefined && claimsNonFinite(config);
  const goal = worstCase === true ? (refuted ?? mainGoalOf(config)) : worstCase;
  const worst = found[goal];
  invariant(worst !== undefined, 'A search must try at least one case');
  return (
    (isPoisoned ? poisonedPoints(config, [Number.NaN, Infinity, -Infinity], seed) : undefined) ??
    spelledOut(problem, worst)
  );
}

export interface WorstPoints {
  readonly config: VectorsConfig;
  readonly height: number;
  /** Whether the case makes the rule fail, or breaks a claim. */
  readonly isRefuting: boolean;
}

/** Returns undefined if the goal doesn't apply, or if the rule wasn't found to leave the box or the hull. */
export function worstPoints(
  config: VectorsConfig,
  goal: PointGoal,
  seed = 0,
): WorstPoints | undefined {
  if (goal === 'kappa' && !hasKappa(config.vectors)) return undefined;
  const problem = problemOf(config, seed);
  const worst = search(problem)[goal];
  if (worst === undefined || (worst[goal] === 0 && (goal === 'box' || goal === 'hull')))
    return undefined;
  const isRefuting = refutedBy(worst, claimsOf(config));
  return { config: spelledOut(problem, worst), height: worst[goal], isRefuting };
}

/** Returns an experiment in which lies with one of these values make the rule fail, or break a claim. */
export function poisonedPoints(
  given: VectorsConfig,
  values: readonly number[],
  seed: number,
): VectorsConfig | undefined {
  const { rule } = given.vectors;
  if (typeof rule === 'string') return undefined;
  const vectors = { ...given.vectors, rule: { ...rule, handlesNonFinite: true } };
  const problem = problemOf({ ...given, vectors }, seed);
  const found = hasLiars(given) ? poisonedRound(...roundOf(problem), values) : undefined;
  return found && spelledOut(problem, found);
}

/** Whether a worst case has Byzantine nodes. */
export function hasLiars(config: VectorsConfig): boolean {
  return byzantineIds(problemOf(config, 0).config).length > 0;
}

export function claimsNonFinite({ vectors: { rule } }: VectorsConfig): boolean {
  return typeof rule === 'object' && rule.handlesNonFinite === true;
}

function claimsOf(config: VectorsConfig): RoundShape['claims'] {
  return Object.fromEntries(POINT_GOALS.map((goal) => [goal, claimOf(config, goal)]));
}

/** The most that the experiment allows for a goal, if it claims anything. */
export function claimOf(
  { vectors: { rule, validity } }: VectorsConfig,
  goal: PointGoal,
): number | undefined {
  if (goal === 'box' || goal === 'hull') return validity === goal ? 0 : undefined;
  const claim = typeof rule === 'string' ? undefined : rule[goal];
  return claim === undefined ? undefined : settingNumber(claim);
}

export function mainGoalOf({ vectors }: VectorsConfig): Ratio {
  return hasKappa(vectors) ? 'kappa' : 'factor';
}

export function inputRangeOf(config: VectorsConfig): readonly [low: number, high: number] {
  const { inputs } = config.vectors;
  if (!('length' in inputs)) return boundsOfInputs(inputs);
  const [low, high] = cornersOf(vectorsOf(inputs, inputDimension(config)));
  return [Math.min(...low), Math.max(...high)];
}

/** The result of a search depends only on this. */
interface Problem {
  /** One round of the experiment, with all of the faults that its model allows, and with a fixed graph. */
  readonly config: VectorsConfig;
  readonly code: string | undefined;
  /** Whether the file names the Byzantine nodes of a graph, which may only tolerate those. */
  readonly isFixed: boolean;
  readonly seed: number;
}

/** @param seed Draws a random graph. */
function problemOf(given: VectorsConfig, seed: number, climbSeed = seed): Problem {
  const { edgeProbability: _all, ...section } = given.vectors;
  const { rule, model, f, fPer } = section;
  const [min, max] = inputRangeOf(given);
  const isFixed =
    isOnGraph({ model }) && (isArray(given.faults.liars?.nodes) || fPer === 'neighbourhood');
  const nodes = isFixed ? byzantineIds(given) : f;
  const holdMs = Math.max(HOLD_MS, holdMsFor(given));
  const config: VectorsConfig = {
    ...given,
    vectors: {
      ...section,
      inputs: { uniform: { dimension: inputDimension(given), min, max } },
      topology: itemAt(topologiesIn(drawnTopology(section.topology, Random.fromSeed(seed))), 0),
      stop: { after: 1 },
      ...(typeof rule === 'object' && {
        // The run has to draw the same random numbers as the search.
        rule: { ...rule, seed: rule.seed ?? 0 },
        epsilon: negligibleDistance(settingNumber(section.epsilon), max - min),
      }),
    },
    // A lost or late message would only take away a point that the attack counts on.
    network: { ...given.network, loss: 0, reorder: 0 },
    faults: {
      crash: { probability: 0 },
      ...(toleratesLies({ model }) && f > 0 && { liars: { nodes, strategy: DEFAULT_STRATEGY } }),
      ...(!isSynchronous({ model }) && { scheduler: { strategy: 'withhold', holdMs } }),
      schedule: [],
      allowOverBudget: given.faults.allowOverBudget,
    },
  };
  return {
    config,
    code: typeof rule === 'string' ? undefined : bundle(rule.file, RULE_FIELD),
    isFixed,
    seed: climbSeed,
  };
}

function search({
  config: { name: _name, seed: _seed, ...config },
  ...rest
}: Problem): WorstRounds {
  const found = searchOnce({ config: { ...config, name: '' }, ...rest });
  worstProgress.line?.clear();
  return found;
}

const searchOnce = memoizeByValue((problem: Problem) => worstRounds(...roundOf(problem)));

function roundOf({ config, isFixed, seed }: Problem): [Predict, RoundShape] {
  // Planning without Byzantine nodes leaves out their extra edges, so that any node can be honest.
  const plan = vectorsPlan(config, {
    ...rosterOf(config),
    liars: [],
    schedule: [],
    random: Random.fromSeed(0),
    canLose: false,
  });
  const predictor = predictorOf(plan);
  let calls = 0;
  const predict: Predict = (self, heard) => {
    worstProgress.line?.show(
      `Looking for the worst case on ${plan.ids.length} nodes: ${++calls} calls of the rule`,
    );
    return predictor(self, heard);
  };
  const shape = {
    casts: castsOf({ ...plan, liars: byzantineIds(config) }, isFixed),
    dimension: dimensionOf(plan),
    range: inputRangeOf(config),
    negligible: settingNumber(plan.epsilon),
    claims: claimsOf(config),
    seed,
  };
  return [predict, shape];
}

function predictorOf(plan: VectorsPlan): Predict {
  const { rule, code = '' } = plan;
  if (rule !== 'own')
    return (_self, heard) => {
      const points = heard.map(([, point]) => point.map(fromNumber));
      return { point: nextPoint({ ...plan, rule }, points).map(toNumber) };
    };
  // Counting ticks limits each call's time, and costs far less than a timeout would.
  const loaded = loadFunction('rule', withTicks(code));
  return (self, heard) => {
    try {
      // Each call gets a new copy, because a rule can keep state.
      const copy = loaded.copy();
      return { point: ownPointRule(copy, plan, self).next(heard, 0), isSingle: copy.isSingle };
    } catch (error) {
      if (error instanceof RuleError) return undefined;
      throw error;
    }
  };
}

function spelledOut(
  { config }: Problem,
  { cast, groups: [points = [], ...lies] }: RoundCase,
): VectorsConfig {
  const [{ vectors, faults, master }, { honest, liars, receivers }] = [config, cast];
  const corners = inputRangeOf(config).map((end) => itemAt(points, 0).map(() => end));
  // A Byzantine node that only sent its own input wouldn't count as a fault.
  const disguise = (liar: number): Vector =>
    [...points, ...corners].find((point) =>
      lies.some((sent) => !isSameVector(itemAt(sent, liar), point)),
    ) ?? itemAt(points, 0);
  const inputs = nodeIds(config).map(
    (id) => points[honest.indexOf(id)] ?? disguise(liars.indexOf(id)),
  );
  const sends = receivers.flatMap(({ id: to }, i) =>
    liars.map((from, j) => ({ from, to, point: lieToJson(itemAt(itemAt(lies, i), j)) })),
  );
  return {
    ...config,
    master: { ...master, ...timeLimitFor(config, faults.scheduler?.holdMs) },
    vectors: { ...vectors, inputs },
    faults: { ...faults, ...(faults.liars && { liars: { ...faults.liars, nodes: liars, sends } }) },
  };
}
