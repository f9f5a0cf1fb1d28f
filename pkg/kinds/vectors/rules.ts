/** The rules that span several fields of an experiment on vectors. */
import { fraction, fromNumber, mul, sub, type Rational } from '../../core/rational.ts';
import { exactValue } from '../../algorithms/agreement/spread.ts';
import { parsePoints } from '../../algorithms/vectors/point.ts';
import { vectorRounds, VECTOR_RULES } from '../../algorithms/vectors/rules.ts';
import { count } from '../../core/wording.ts';
import { nodeCount } from '../../experiment/schema/nodes.ts';
import { checkFaultBudget } from '../../experiment/schema/rules/faults.ts';
import { networkRules } from '../../experiment/schema/rules/network.ts';
import { nodeRules } from '../../experiment/schema/rules/nodes.ts';
import { checkBounds, type ConfigRule } from '../../experiment/schema/rules/rule.ts';
import { commonScheduleRules } from '../../experiment/schema/rules/schedule.ts';
import type { VectorsExperiment } from './schema.ts';

/** The averaging rule that keeps points in the hull, by the faults that it tolerates. */
const HULL_RULES = { crashes: 'mid-extremes', lies: 'safe-area' } as const;

/** With more nodes, `safe-area` examines more than 126 points a round. */
const SAFE_NODES_MAX = 10;

const OWN_RULES: readonly ConfigRule<VectorsExperiment>[] = [
  {
    // A list of `vectors.inputs` has one point per node, all of the same dimension.
    reads: ['nodes', 'vectors.inputs'],
    check(experiment, refuse) {
      const { inputs } = experiment.vectors;
      const n = nodeCount(experiment);
      if ('uniform' in inputs) checkBounds('vectors.inputs.uniform', inputs.uniform, refuse);
      else if (inputs.length !== n) {
        refuse.withoutValue(
          'vectors.inputs',
          `${inputs.length} points for ${n} nodes; give one per node`,
        );
      } else {
        const dimension = inputDimension(experiment);
        for (const [i, { length }] of inputs.entries()) {
          if (length === dimension) continue;
          refuse(['vectors', 'inputs', i], `has ${length} coordinates, the first ${dimension}`);
        }
      }
    },
  },
  {
    doc: 'The rule [tolerates](theory.md#vectors) `vectors.f` faults.',
    reads: ['nodes', 'vectors.f', 'vectors.rule', 'vectors.inputs'],
    ofModel: true,
    check(experiment, refuse) {
      const n = nodeCount(experiment);
      const { f, rule } = experiment.vectors;
      const { tolerates, nodesPerFault } = VECTOR_RULES[rule];
      const k = nodesPerFault(inputDimension(experiment));
      if (n > k * f) return;
      const most = Math.ceil(n / k) - 1;
      const faults = tolerates === 'lies' ? count(most, 'liar') : count(most, 'crash', 'crashes');
      refuse('vectors.f', {
        text: `${n} nodes tolerate at most ${faults} with ${rule} (n > ${k}f)`,
        fix: `set f: ${most}, or use ${k * f + 1} nodes`,
      });
    },
  },
  {
    // `safe-area` tolerates one liar, among few nodes.
    reads: ['nodes', 'vectors.f', 'vectors.rule'],
    check(experiment, refuse) {
      const n = nodeCount(experiment);
      const { f, rule } = experiment.vectors;
      const { faultsMax } = VECTOR_RULES[rule];
      if (f > faultsMax) {
        refuse(
          'vectors.f',
          `${rule} tolerates at most ${faultsMax} liar; use trimmed-midpoint for more`,
        );
      } else if (rule === 'safe-area' && n > SAFE_NODES_MAX) {
        refuse.withoutValue(
          'nodes',
          `${n} nodes make too many sets of d + 2 points; at most ${SAFE_NODES_MAX}, or trimmed-midpoint`,
        );
      }
    },
  },
  {
    reads: ['vectors.rule', 'faults.liars'],
    ofModel: true,
    check({ vectors: { rule }, faults }, refuse) {
      if (faults.liars === undefined || VECTOR_RULES[rule].tolerates === 'lies') return;
      refuse.withoutValue('faults.liars', {
        text: `${rule} tolerates crashes only`,
        fix: `use safe-area or trimmed-midpoint`,
      });
    },
  },
  {
    reads: ['vectors.rule', 'vectors.validity'],
    ofModel: true,
    check({ vectors: { rule, validity } }, refuse) {
      if (validity === 'box' || VECTOR_RULES[rule].validity === 'hull') return;
      refuse('vectors.validity', {
        text: `${rule} does not keep points in the hull`,
        fix: `use box, or rule: ${HULL_RULES[VECTOR_RULES[rule].tolerates]}`,
      });
    },
  },
  { reads: ['nodes', 'vectors.f', 'faults.plan', 'faults.liars'], check: checkFaultBudget },
  {
    // The proven number of rounds is at most `vectors.maxRounds`.
    reads: ['nodes', 'vectors'],
    check(experiment, refuse) {
      const { f, rule, epsilon, maxRounds } = experiment.vectors;
      if (f >= nodeCount(experiment)) {
        refuse('vectors.f', 'at least one node must survive');
        return;
      }
      const size = inputSizeSquared(experiment);
      const goal = exactValue('rational', epsilon);
      if (vectorRounds({ rule, f }, size, goal, maxRounds) !== undefined) return;
      refuse(
        'vectors.maxRounds',
        `${maxRounds} rounds are not enough for epsilon = ${epsilon}; allow more`,
      );
    },
  },
  {
    doc: 'There is no `network.loss` and no `faults.schedule`.',
    reads: ['network.loss', 'faults.schedule'],
    check({ network, faults }, refuse) {
      if (network.loss > 0) refuse('network.loss', 'lost messages are not resent: loss must be 0');
      if (faults.schedule.length === 0) return;
      refuse.withoutValue(
        'faults.schedule',
        'agreement on vectors has no schedule; use faults.plan, faults.crash or faults.liars',
      );
    },
  },
];

export const VECTORS_RULES: readonly ConfigRule<VectorsExperiment>[] = [
  ...nodeRules,
  ...OWN_RULES,
  ...networkRules,
  ...commonScheduleRules,
];

function inputDimension({ vectors: { inputs } }: VectorsExperiment): number {
  return 'uniform' in inputs ? inputs.uniform.dimension : (inputs[0]?.length ?? 0);
}

/** The squared size of the inputs, or its upper bound if they are drawn. */
function inputSizeSquared({ vectors: { inputs, rule } }: VectorsExperiment): Rational {
  if (!('uniform' in inputs)) {
    return VECTOR_RULES[rule].sizeSquared(parsePoints(inputs, inputs[0]?.length ?? 0));
  }
  const { dimension, min, max } = inputs.uniform;
  const side = sub(fromNumber(max), fromNumber(min));
  return mul(fraction(BigInt(dimension)), mul(side, side));
}
