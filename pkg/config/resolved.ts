/**
 * The resolved experiment: the file with everything that the seed drew written out. Running it repeats a simulated
 * run to the byte; over TCP, messages may arrive in another order.
 */
import { stringify } from 'yaml';
import { invariant } from '../core/errors.ts';
import { asRecord } from '../wire/schema.ts';
import { kindOf } from '../kinds/kind-lookup.ts';
import type { RunDraws } from '../experiment/plan.ts';
import { scheduleEntryOf } from '../experiment/random-faults.ts';
import { withChosenNodes } from '../experiment/schedule.ts';
import { valueAt } from '../experiment/schema/problem.ts';
import { faultsOf, nodeCount } from '../experiment/schema/nodes.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';

/**
 * Replaces the instructions for drawing by what was drawn: the seed, the inputs as a list, the
 * crashes as `faults.plan`, the nodes of the schedule by name. Every other field stays as it is, whatever the
 * kind. All defaults are written out, so that a later version with other defaults runs the same.
 */
export function resolveDraws<C extends ExperimentConfig>(config: C, drawn: RunDraws): C;
export function resolveDraws(config: ExperimentConfig, drawn: RunDraws): object {
  // A run is one of the combinations of a sweep, not all of them.
  const {
    name,
    experiment,
    engine,
    faults: _faults,
    seed: _seed,
    sweep: _sweep,
    ...sections
  } = { sweep: undefined, ...config };
  const { crash, plan: _plan, random: _random, schedule, ...others } = faultsOf(config);
  return {
    name,
    experiment,
    seed: drawn.seed,
    engine,
    ...sections,
    ...withInputs(config, drawn.inputs),
    faults: {
      // A plan overrides it.
      ...(crash !== undefined && { crash: { probability: 0 } }),
      plan: drawn.crashes,
      ...others,
      schedule: [
        ...withChosenNodes(schedule, drawn.schedule),
        ...drawn.schedule.slice(schedule.length).map(scheduleEntryOf),
      ],
    },
  };
}

/** The section that holds this kind's inputs, with the given inputs filled in. */
function withInputs(config: ExperimentConfig, inputs: RunDraws['inputs']): object {
  const { nodes } = config;
  const { inputsField } = kindOf(config);
  if (inputs.length === 0 || inputsField === undefined) return {};
  const n = nodeCount(config);
  invariant(inputs.length === n, `${inputs.length} inputs were drawn for ${n} nodes`);
  const [section, field] = inputsField;
  if (section === 'nodes' && !('count' in nodes)) {
    return { nodes: nodes.map((node, i) => ({ ...node, input: inputs[i] })) };
  }
  const others: unknown = valueAt(config, [section]);
  return { [section]: { ...asRecord(others, section), [field]: inputs } };
}

/**
 * The resolved experiment as YAML; loading it gives what `resolve` returns. For the run folder.
 */
export function toYaml(config: ExperimentConfig, drawn: RunDraws): string {
  const { faults, ...rest } = resolveDraws(config, drawn);
  const { crash: _replaced, ...explicit } = { crash: undefined, ...faults };
  const text = stringify({ ...rest, faults: explicit }, { aliasDuplicateObjects: false });
  return `# What ran, with everything that was drawn written down: the same inputs, crashes and delays again.\n${text}`;
}
