/** Plans a vector agreement run by generating its inputs, graph, and crashes from the seed. */
import { listedOrDrawnCrashes, type PlanContext } from '../../experiment/plan.ts';
import { bundle } from '../../experiment/user-code/bundle.ts';
import type { Random } from '../../core/random.ts';
import { type VectorsConfig, inputDimension, settingNumber } from './schema.ts';
import { type VectorsPlan, isOnGraph } from '../../algorithms/vectors/plan.ts';
import { brokenModel } from './rules.ts';
import { faultyNodesOf } from '../../experiment/schedule.ts';
import { timingFieldsOf } from '../../experiment/rounds/settings.ts';
import type { AdversaryPlan } from '../../faults/adversaries/plan.ts';
import { millis, type NodeId } from '../../core/ids.ts';
import type { Sides } from '../../faults/adversaries/adversary.ts';
import { type PointJson, parsePoints } from '../../algorithms/vectors/point.ts';
import { VECTOR_RULES, vectorRounds } from '../../algorithms/vectors/rules.ts';
import { exactValue } from '../../algorithms/agreement/spread.ts';
import { invariant } from '../../core/errors.ts';
import { loadFunction } from './user-code.ts';
import { toPlainData } from '../../user-code/plain-data.ts';
import { ATTACKER_FIELD } from '../../experiment/rounds/user-code.ts';
import { topologiesIn } from '../../experiment/schema/sections/topology.ts';
import { drawnTopology, speaksToOf } from '../../experiment/rounds/graphs.ts';
import { mapValues } from '../../core/maps.ts';
import { buildTopology } from '../../algorithms/topology/build.ts';
import { topologySpec } from '../../experiment/schema/topology.ts';
import { generateInput } from '../../core/generated-inputs.ts';
import { sendersOf } from '../../algorithms/agreement/plan.ts';
import { itemAt } from '../../core/item-at.ts';

export const RULE_FIELD = 'vectors.rule.file';

/** @throws {LabError} `ERR_PROTOCOL` if the configuration has a custom rule or attacker that can't be used. */
export function vectorsPlan(config: VectorsConfig, context: PlanContext): VectorsPlan {
  const { rule, model, validity, f, epsilon, maxRounds, stop } = config.vectors;
  const { ids, liars, random } = context;
  const inputs = drawPoints(config, context);
  const rounds = stop?.after ?? provenRounds(config, Object.values(inputs));
  const topology = drawnTopology(config.vectors.topology, random);
  const drawn = { ...config, vectors: { ...config.vectors, topology } };
  const reason = brokenModel(drawn);
  const faulty = new Set([...liars, ...faultyNodesOf(context.schedule)]);
  return {
    experiment: 'vectors',
    ids,
    ...graphFields(drawn, context),
    inputs,
    model,
    ...(typeof rule === 'string' ? { rule } : ownRuleFields(rule, random)),
    ...attackFields(config),
    validity,
    f,
    epsilon,
    ...(rounds === undefined ? { stop: 'master' } : { stop: 'rounds', rounds }),
    ...(stop && { isFixedLength: true }),
    maxRounds,
    ...timingFieldsOf(config, context),
    liars,
    crashes: listedOrDrawnCrashes(config.faults, ids, faulty, f, random),
    ...(reason === undefined ? {} : { outsideModel: reason }),
  };
}

export function pointAdversary(
  { faults: { liars, scheduler } }: VectorsConfig,
  plan: VectorsPlan,
): AdversaryPlan {
  return {
    ...(typeof liars?.strategy === 'string' && { strategy: liars.strategy }),
    ...(scheduler && {
      scheduler: { ...scheduler, holdMs: millis(scheduler.holdMs) },
      sides: halvesOf(plan.ids.filter((id) => !plan.liars.includes(id))),
    }),
  };
}

/** The sides that a scheduler keeps apart. */
export function halvesOf(honest: readonly NodeId[]): Sides {
  const half = Math.ceil(honest.length / 2);
  return { low: honest.slice(0, half), high: honest.slice(half) };
}

/** Returns how many rounds a built-in rule needs. */
function provenRounds(config: VectorsConfig, inputs: readonly PointJson[]): number | undefined {
  const { rule, f, epsilon, maxRounds } = config.vectors;
  if (typeof rule !== 'string') return undefined;
  const size = VECTOR_RULES[rule].sizeSquared(parsePoints(inputs, inputDimension(config)));
  const rounds = vectorRounds({ rule, f }, size, exactValue('rational', epsilon), maxRounds);
  invariant(rounds !== undefined, 'A valid configuration must finish within maxRounds');
  return rounds;
}

function ownRuleFields(
  {
    file,
    factor,
    kappa,
    handlesNonFinite,
    seed,
    settings,
  }: Exclude<VectorsConfig['vectors']['rule'], string>,
  random: Random,
): Pick<
  VectorsPlan,
  'rule' | 'code' | 'ruleSettings' | 'ruleSeed' | 'factor' | 'kappa' | 'handlesNonFinite'
> {
  const code = bundle(file, RULE_FIELD);
  loadFunction('rule', code, file);
  return {
    rule: 'own',
    code,
    ...(settings !== undefined && { ruleSettings: toPlainData(settings, 'vectors.rule.settings') }),
    ruleSeed: seed ?? random.fork('rule').uint32(),
    ...(factor !== undefined && { factor: settingNumber(factor) }),
    ...(kappa !== undefined && { kappa: settingNumber(kappa) }),
    ...(handlesNonFinite === true && { handlesNonFinite }),
  };
}

function attackFields({
  faults: { liars },
}: VectorsConfig): Pick<VectorsPlan, 'attacker' | 'lies'> {
  if (liars?.sends !== undefined) return { lies: liars.sends };
  if (typeof liars?.strategy !== 'object') return {};
  const { file, settings = {}, symmetric = false } = liars.strategy;
  const code = bundle(file, ATTACKER_FIELD);
  loadFunction('attacker', code, file);
  return {
    attacker: {
      code,
      symmetric,
      settings: toPlainData(settings, 'faults.liars.strategy.settings'),
    },
  };
}

/** Byzantine nodes hear from every honest node, because the known attacks assume that they see every point. */
function graphFields(
  config: VectorsConfig,
  { ids, liars, random }: PlanContext,
): Pick<VectorsPlan, 'speaksTo' | 'sequence' | 'liarsHear' | 'failingEdges' | 'fPer'> {
  const { model, topology, edgeProbability = 1, fPer } = config.vectors;
  if (!isOnGraph({ model })) return {};
  const sequence = topologiesIn(topology).map((graph) => {
    const speaksTo = speaksToOf(config, buildTopology(topologySpec(graph, config), ids.length));
    const given = { ids, speaksTo };
    return {
      speaksTo: mapValues(speaksTo, (receivers, from) =>
        liars.some((id) => id === from) ? receivers : [...new Set([...receivers, ...liars])],
      ),
      liarsHear: Object.fromEntries(liars.map((id) => [id, sendersOf(id, given)])),
    };
  });
  const receiversIn = (id: NodeId): NodeId[] => [
    ...new Set(sequence.flatMap(({ speaksTo }) => speaksTo[id] ?? [])),
  ];
  return {
    speaksTo: Object.fromEntries(ids.map((id) => [id, receiversIn(id)])),
    ...(sequence.length > 1 ? { sequence } : { liarsHear: itemAt(sequence, 0).liarsHear }),
    ...(fPer === 'neighbourhood' && { fPer }),
    ...(edgeProbability < 1 && {
      failingEdges: {
        probability: edgeProbability,
        seed: random.fork('edges').uint32(),
        isMetropolis: false,
        eavesdroppers: liars,
      },
    }),
  };
}

/** Returns each node's input point. Random inputs come from a separate random stream for each node. */
function drawPoints(
  config: VectorsConfig,
  { nodes, random }: PlanContext,
): Record<string, PointJson> {
  const [{ inputs }, length] = [config.vectors, inputDimension(config)];
  return Object.fromEntries(
    nodes.map(({ id }, i) => {
      if ('length' in inputs) return [id, inputs[i] ?? []];
      const stream = random.fork(`input:${id}`);
      return [id, Array.from({ length }, () => generateInput(inputs, i, stream))];
    }),
  );
}
