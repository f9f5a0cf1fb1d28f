/** Spells out a rule's worst round on points as settings, so that either engine can run it. */
import { Random } from '../../../core/random.ts';
import { toNumber, fromNumber } from '../../../core/rational.ts';
import { cornersOf, type Vector, isSameVector } from '../../../algorithms/vectors/vector.ts';
import { bundle } from '../../../experiment/user-code/bundle.ts';
import {
  type Predict,
  type PointGoal,
  type WorstRounds,
  worstRounds,
  type RoundCase,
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
import { type WorstProgress, worstProgress } from '../../../experiment/search/worst-progress.ts';

/** Replaces `faults.worstCase` with the settings that it stands for. */
export function withWorstPoints(config: VectorsConfig, seed: number): VectorsConfig {
  const { worstCase = false } = config.faults;
  if (worstCase === false) return config;
  const problem = problemOf(config, seed);
  const found = search(problem, worstProgress.line);
  // With `true`, a claim that can be refuted comes first. A sweep gets its metrics from the other runs.
  const refuted = POINT_GOALS.find(
    (goal) => (found[goal]?.[goal] ?? 0) > (claimOf(config, goal) ?? Infinity),
  );
  const goal = worstCase === true ? (refuted ?? mainGoalOf(config)) : worstCase;
  const worst = found[goal];
  invariant(worst !== undefined, 'A search must try at least one case');
  return spelledOut(problem, worst);
}

/** Returns undefined if the goal doesn't apply, or if the rule wasn't found to leave the box or the hull. */
export function worstPoints(
  config: VectorsConfig,
  goal: PointGoal,
  seed = 0,
): VectorsConfig | undefined {
  if (goal === 'kappa' && !hasKappa(config.vectors)) return undefined;
  const problem = problemOf(config, seed);
  const worst = search(problem)[goal];
  return worst === undefined || (worst[goal] === 0 && (goal === 'box' || goal === 'hull'))
    ? undefined
    : spelledOut(problem, worst);
}

/** Returns the largest ratio that the search finds. */
export function worstRatio(config: VectorsConfig, goal: Ratio): number {
  return search(problemOf(config, 0))[goal]?.[goal] ?? 0;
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
}

/** @param seed Draws a random graph. */
function problemOf(given: VectorsConfig, seed: number): Problem {
  const { edgeProbability: _all, ...section } = given.vectors;
  const { rule, model, f } = section;
  const [min, max] = inputRangeOf(given);
  const isFixed = isOnGraph({ model }) && isArray(given.faults.liars?.nodes);
  const nodes = isFixed ? byzantineIds(given) : f;
  const hasLiars = toleratesLies({ model }) && f > 0;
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
      ...(hasLiars && { liars: { nodes, strategy: DEFAULT_STRATEGY } }),
      ...(!isSynchronous({ model }) && { scheduler: { strategy: 'withhold', holdMs } }),
      schedule: [],
    },
  };
  return {
    config,
    code: typeof rule === 'string' ? undefined : bundle(rule.file, RULE_FIELD),
    isFixed,
  };
}

function search(
  { config: { name: _name, seed: _seed, ...config }, ...rest }: Problem,
  progress?: WorstProgress,
): WorstRounds {
  // A function isn't part of the cache's key.
  const show = (text: string): void => progress?.show(text);
  const found = searchOnce({ config: { ...config, name: '' }, ...rest, show });
  progress?.clear();
  return found;
}

const searchOnce = memoizeByValue(
  ({ config, isFixed, show }: Problem & Pick<WorstProgress, 'show'>): WorstRounds => {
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
      show(`Looking for the worst case on ${plan.ids.length} nodes: ${++calls} calls of the rule`);
      return predictor(self, heard);
    };
    return worstRounds(predict, {
      casts: castsOf({ ...plan, liars: byzantineIds(config) }, isFixed),
      dimension: dimensionOf(plan),
      range: inputRangeOf(config),
      negligible: settingNumber(plan.epsilon),
    });
  },
);

function predictorOf(plan: VectorsPlan): Predict {
  const { rule, code = '' } = plan;
  if (rule !== 'own')
    return (_self, heard) =>
      nextPoint(
        { ...plan, rule },
        heard.map(([, point]) => point.map(fromNumber)),
      ).map(toNumber);
  // Counting ticks limits each call's time, and costs far less than a timeout would.
  const loaded = loadFunction('rule', withTicks(code));
  return (self, heard) => {
    try {
      // Each call gets a new copy, because a rule can keep state.
      return ownPointRule(loaded.copy(), plan, self).next(heard, 0);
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
    liars.map((from, j) => ({ from, to, point: itemAt(itemAt(lies, i), j) })),
  );
  return {
    ...config,
    master: { ...master, ...timeLimitFor(config, faults.scheduler?.holdMs) },
    vectors: { ...vectors, inputs },
    faults: { ...faults, ...(faults.liars && { liars: { ...faults.liars, nodes: liars, sends } }) },
  };
}
