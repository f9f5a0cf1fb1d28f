/** The schema of an agreement experiment. Its `agreement` section gives the problem, the model and the rule. */
import * as z from 'zod';
import {
  commonFields,
  commonSections,
  type DeepReadonly,
} from '../../experiment/schema/sections/common.ts';
import { faultsSchema } from '../../experiment/schema/sections/faults.ts';
import { agreementNetworkSchema } from '../../experiment/schema/sections/network.ts';
import { nodesSchema, NODES_MAX } from '../../experiment/schema/sections/nodes.ts';
import { traceSchema } from '../../experiment/schema/sections/run.ts';
import { sweepSchema } from '../../experiment/schema/sections/sweep.ts';
import { schedulerOf } from '../../faults/adversaries/plan.ts';
import { HOLD_MS } from '../../experiment/schema/sections/adversaries.ts';
import { type Inputs, nodeCount } from '../../experiment/schema/nodes.ts';
import { rational, type ValueJson } from '../../algorithms/agreement/arithmetic.ts';
import { type AgreementSetting, MODELS, RULES, STOPS } from '../../algorithms/agreement/plan.ts';
import { ONE, ZERO, compare, normalizeNumberText } from '../../core/rational.ts';
import { topologySchema } from '../../experiment/schema/sections/topology.ts';
import {
  outsideModelSchema,
  positiveValueSchema,
  valueSchema,
} from '../../experiment/schema/sections/values.ts';
import { ALGORITHMS } from '../../algorithms/agreement/models/registry.ts';
import { setDefault, valueAt } from '../../experiment/schema/problem.ts';
import { matrixSchemas } from '../../experiment/schema/sections/table-reference.ts';

/** The highest `agreement.maxRounds`. */
export const ROUNDS_LIMIT = 100_000;

const mixCount = z
  .int()
  .min(0)
  .max(NODES_MAX - 1)
  .default(0);

const factor = z
  .union([z.number().min(0).lt(1), z.string().overwrite(normalizeNumberText).refine(isFactor)])
  .meta({
    title: 'a number from 0 to below 1, or a text such as 1/2',
    description:
      'The contraction factor that the rule claims: no round leaves more of the spread. `contraction` looks for ' +
      'a round that does. Without it there is only `stop: master`.',
  });

const ownRule = z.strictObject({
  file: z
    .string()
    .min(1)
    .meta({
      description:
        'A rule of your own: a JavaScript or TypeScript file with `export default (values, {n, f, own, heard, neighbours}) ' +
        '=> number`, relative to the experiment file. See [protocols.md](protocols.md#averaging-rules).',
    }),
  factor: factor.optional(),
});

/** The averaging rule: the name of a built-in one, or a file. */
const rule = z.union([z.enum(RULES), ownRule]).default('select');

const weightsSchema = z
  .union([
    z.enum(['equal', 'metropolis']),
    z.strictObject({
      step: positiveValueSchema.meta({ description: 'The weight of every neighbour.' }),
    }),
    z.strictObject({
      matrix: z.array(z.array(valueSchema).max(NODES_MAX)).max(NODES_MAX).meta({
        title: 'a list of rows of numbers',
        description:
          'Row i has the weights that node i gives, and is divided by its sum. It is also the graph.',
      }),
    }),
    ...matrixSchemas,
  ])
  .optional()
  .meta({
    title: 'equal, metropolis, {step: 0.1} or {file: w.csv}',
    description:
      '`sync-graph` with f = 0: the [mixing weights](theory.md#mixing-weights) that a node gives to its neighbours; the ' +
      'rest is its own. `equal`, the default: 1/(1 + d) with d neighbours. `metropolis`: 1/(1 + the larger degree of the ' +
      'two nodes). `{file}`: a table that is read as `matrix`.',
  });

function isFactor(text: string): boolean {
  const value = rational.parse(text);
  return value !== undefined && compare(value, ZERO) >= 0 && compare(value, ONE) < 0;
}

const agreementSchema = z
  .strictObject({
    model: z
      .enum(MODELS)
      .default('async-crash')
      .meta({
        description:
          'What may go wrong, and whether rounds have a time limit ([more](theory.md#models)). It decides how many ' +
          'values a node waits for, and how many extreme ones it drops. sync-crash tolerates ' +
          'any f < n, async-crash needs n > 2f, sync-byzantine n > 3f, async-byzantine n > ' +
          '5f. sync-graph is for incomplete graphs (`topology`) that tolerate f liars, with ' +
          'timed rounds.',
      }),
    rule: rule.meta({
      title: `one of ${RULES.join(', ')}, or {file: ./mine.mjs}`,
      description:
        'How a node averages the values that are left after it has dropped extreme ones. ' +
        '`select`: the mean of every k-th value in ascending order; it is faster the larger ' +
        'n is compared to f. `midpoint`: the middle between the lowest and the highest; it ' +
        'halves the spread. `mean`: the mean of all. `median`: only there to show that it ' +
        'may never converge. `w-msr` and `iabc` are for sync-graph: the mean of the own ' +
        'value and of those that are left of the neighbours. `{file}`: a rule of your own.',
    }),
    topology: topologySchema,
    weights: weightsSchema,
    f: z
      .int()
      .min(0)
      .max(NODES_MAX - 1)
      .meta({
        description:
          'At most this many nodes may fail, crashed and lying ones together. A larger f ' +
          'tolerates more faults, needs more nodes and takes more rounds.',
      }),
    fPer: z
      .enum(['graph', 'neighbourhood'])
      .optional()
      .meta({
        description:
          '`sync-graph`: what `f` limits. `graph`, the default: all faulty nodes together (f-total). `neighbourhood`: the ' +
          'liars that each honest node hears (f-local); then no node may crash.',
      }),
    mixed: z
      .strictObject({
        asymmetric: mixCount.meta({
          description: 'At most this many nodes tell every other node a different lie.',
        }),
        symmetric: mixCount.meta({
          description: 'At most this many nodes tell all other nodes the same lie.',
        }),
        benign: mixCount.meta({
          description: 'At most this many nodes are silent, which all others notice.',
        }),
      })
      .optional()
      .meta({
        description:
          '`sync-mixed`: `agreement.f` by kind of fault; fewer nodes are needed than if all were of the ' +
          'worst kind. Default: all asymmetric.',
      }),
    delphi: z
      .strictObject({
        rho0: positiveValueSchema.meta({
          description:
            'Distance between the finest checkpoints. Decisions may leave the range of the ' +
            'inputs by this much.',
        }),
        delta: positiveValueSchema.meta({
          description:
            'The inputs are at most this far apart. The number of rounds grows with its ' +
            'logarithm.',
        }),
      })
      .optional()
      .meta({ description: '`async-delphi`: where its checkpoints are, and how far they reach.' }),
    epsilon: positiveValueSchema.default(0.001).meta({
      description: 'Decisions may lie at most this far apart. A smaller value takes more rounds.',
    }),
    stop: z
      .enum(STOPS)
      .default('master')
      .meta({
        description:
          'Who ends the run. `master`: the master sees all values and stops everyone ' +
          '(convenient, but not a distributed protocol). `rounds`: a number of rounds that is ' +
          'computed in advance from the spread of the inputs and the proven factor. `local`: ' +
          'each node estimates the rounds itself and halts; in async-crash this needs n > 3f.',
      }),
    maxRounds: z.int().min(1).max(ROUNDS_LIMIT).default(200).meta({
      description: 'A node that has not decided after this many rounds gives up.',
      unit: 'rounds',
    }),
    arithmetic: z
      .enum(['float', 'rational'])
      .default('float')
      .meta({
        description:
          '`float`: double precision, fast. `rational`: exact fractions, to check theory; the numbers ' +
          'get longer with every round.',
      }),
    outsideModel: outsideModelSchema,
  })
  .meta({ description: 'The agreement problem and how it is solved.' });

export const AGREEMENT_DOC = 'nodes agree on a number, approximately';

export const agreementExperimentSchema = z.strictObject({
  ...commonFields('agreement', AGREEMENT_DOC),
  nodes: nodesSchema,
  agreement: agreementSchema,
  network: agreementNetworkSchema,
  trace: traceSchema,
  faults: faultsSchema,
  ...commonSections,
  sweep: sweepSchema,
});

export type AgreementExperiment = DeepReadonly<z.output<typeof agreementExperimentSchema>>;
export type AgreementConfig = AgreementExperiment & { readonly name: string };

/** A model without the rule `select` defaults to its first rule. */
export function addDefaultRule(data: unknown): void {
  const model = valueAt(data, ['agreement', 'model']);
  const algorithm = Object.values(ALGORITHMS).find((one) => one.model === model);
  if (algorithm === undefined || algorithm.rules.includes('select')) return;
  setDefault(data, 'agreement', 'rule', algorithm.rules[0]);
}

/** The fields that are exact fractions with `arithmetic: rational`. */
export function exactFields(data: unknown): readonly string[] {
  if (!/^rational$/i.test(String(valueAt(data, ['agreement', 'arithmetic'])))) return [];
  const own = ['epsilon', 'delphi.rho0', 'delphi.delta'].map((name) => `agreement.${name}`);
  return ['nodes.inputs', 'nodes.input', ...own];
}

/** The inputs as the file gives them. */
export function inputsOf({ nodes }: Pick<AgreementExperiment, 'nodes'>): Inputs {
  return 'count' in nodes ? nodes.inputs : nodes.map(({ input }) => input);
}

/** Values between which all inputs lie: the inputs themselves, or the bounds from which they are drawn. */
export function inputBounds(experiment: Pick<AgreementExperiment, 'nodes'>): readonly ValueJson[] {
  const inputs = inputsOf(experiment);
  return 'uniform' in inputs ? [inputs.uniform.min, inputs.uniform.max] : inputs;
}

/** The model, rule, n and f of an experiment. */
export function settingOf(
  experiment: Pick<AgreementExperiment, 'agreement' | 'nodes'>,
): AgreementSetting {
  const { model, rule: given, f, mixed } = experiment.agreement;
  return {
    model,
    ...(typeof given === 'string'
      ? { rule: given }
      : { rule: 'own', claimed: rational.parse(given.factor) }),
    f,
    n: nodeCount(experiment),
    ...(mixed === undefined ? {} : { mixed }),
  };
}

/** The scheduler that the file names, or else the one that the liars' strategy implies. */
export function schedulerConfigOf({
  faults,
}: Pick<AgreementExperiment, 'faults'>): AgreementExperiment['faults']['scheduler'] {
  const implied = schedulerOf(faults.liars?.strategy);
  if (faults.scheduler !== undefined || implied === undefined) return faults.scheduler;
  return { strategy: implied, holdMs: HOLD_MS };
}
