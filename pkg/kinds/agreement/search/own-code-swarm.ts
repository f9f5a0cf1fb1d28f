/**
 * Swarm testing for an experiment with a custom rule or attacker. It varies the inputs and which nodes are Byzantine.
 * It keeps the model, n, f, and the range of the inputs, because correct code may be written for only those.
 */
import type { ValueJson } from '../../../algorithms/agreement/arithmetic.ts';
import { type Random, pick } from '../../../core/random.ts';
import { isGenerated, rosterOf, nodeIds } from '../../../experiment/schema/nodes.ts';
import { drawNodes } from '../../../experiment/single-faults.ts';
import { MODEL_SUPPORT } from '../models/registry.ts';
import { type AgreementConfig, inputsOf } from '../schema.ts';
import { inputNumber, withInputs } from './shrinking.ts';
import { generateInput } from '../../../core/generated-inputs.ts';

export const OWN_CODE_LIMITS = 'other values of n and f, and inputs outside the range of yours';

export function drawForOwnCode(base: AgreementConfig, random: Random): AgreementConfig {
  const { faults } = base;
  const { liars } = faults;
  // Some seeds keep the nodes, because few other choices may be valid, as on a graph with `fPer: neighbourhood`.
  const placed = typeof liars?.nodes === 'number' &&
    random.chance(3 / 4) && {
      liars: { ...liars, nodes: drawNodes(nodeIds(base), liars.nodes, random.fork('liars')) },
    };
  const config = { ...base, faults: { ...faults, ...placed } };
  return withInputs(config, drawInputs(config, random));
}

/**
 * Gives the lowest and highest inputs to two honest nodes, so that they have something to agree on. The other nodes get
 * one of four patterns: the user's inputs, two clusters, a single cluster, or uniformly random values.
 */
function drawInputs(config: AgreementConfig, random: Random): readonly ValueJson[] {
  const { arithmetic, model } = config.agreement;
  const ids = nodeIds(config);
  const given = inputsOf(config);
  const own = isGenerated(given) ? ids.map((_, i) => generateInput(given, i, random)) : given;
  const sorted = own.toSorted((a, b) => inputNumber(a) - inputNumber(b));
  const [low = 0, high = 0] = [sorted[0], sorted.at(-1)];
  const isExact = arithmetic === 'rational' || MODEL_SUPPORT[model].isBinary === true;
  const pattern = pick(
    [own, [low, high], [pick([low, high], random)], ...(isExact ? [] : ['uniform' as const])],
    random,
  );
  const [lowest, highest] = random.shuffle(rosterOf(config).honest);
  return ids.map((id) => {
    if (id === lowest || id === highest) return id === lowest ? low : high;
    return pattern === 'uniform'
      ? random.uniform(inputNumber(low), inputNumber(high))
      : pick(pattern, random);
  });
}
