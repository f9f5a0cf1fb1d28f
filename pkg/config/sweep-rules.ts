/** Validates the paths that a sweep varies. Results are labeled by swept value, so each value must take effect. */
import { isArray } from '../core/json.ts';
import {
  isUnder,
  pathText,
  valueAt,
  type Path,
  type Problem,
} from '../experiment/schema/problem.ts';
import { axesOf, sweptNames } from './combinations.ts';
import { parsePath } from './overrides.ts';
import type { Experiment } from '../experiment/experiment.ts';

/** Settings that have no effect on a sweep's runs, each with a suggested fix. */
const WITHOUT_EFFECT: readonly (readonly [path: Path, remedy: string])[] = [
  [['seed'], 'Run k of each combination uses seed + k. For more seeds, raise sweep.repeat.'],
  [['name'], "An experiment's name doesn't affect its runs, so remove the name from the sweep."],
  [['sweep'], 'Write sweep options without the "sweep." prefix, for example repeat: 3.'],
  [['trace'], "Sweeps don't keep traces, so remove the setting from the sweep."],
];

/** Settings that have no effect in the simulator, which doesn't use sockets. */
const WITHOUT_EFFECT_IN_SIMULATOR: readonly Path[] = [
  ['security'],
  ['master', 'ip'],
  ['master', 'port'],
  ['master', 'joinMs'],
  ['network', 'frameBytesMax'],
  ['network', 'queueBytesMax'],
];

interface Axis {
  readonly name: string;
  readonly path: Path;
  readonly values: readonly unknown[];
}

/** Returns the problems that would cause a sweep's results to be mislabeled. */
export function sweptPathProblems(experiment: Experiment): readonly Problem[] {
  return [
    ...groupProblems(experiment),
    ...pathProblems(experiment),
    ...kindProblems(experiment),
    ...seedProblems(experiment),
    ...stepProblems(experiment),
  ];
}

/** Checks that settings that vary together get one value each in every row. */
function groupProblems({ sweep }: Experiment): readonly Problem[] {
  return Object.entries(sweep ?? {}).flatMap(([key, rows]): readonly Problem[] => {
    const { length } = sweptNames(key);
    if (length === 1) return [];
    const message = `These ${length} settings vary together, so give a list of rows with ${length} values each.`;
    if (!isArray(rows)) return [{ path: ['sweep', key], message }];
    const wrong = rows.findIndex((row) => !isArray(row) || row.length !== length);
    return wrong < 0 ? [] : [{ path: ['sweep', key, wrong], value: rows[wrong], message }];
  });
}

/** Rejects a fractional range without a `step`, because steps of 1 would skip most of it. */
function stepProblems({ sweep }: Experiment): readonly Problem[] {
  return Object.entries(sweep ?? {}).flatMap(([name, values]) => {
    if (typeof values !== 'object' || !('from' in values) || values.step !== undefined) return [];
    const { from, to } = values;
    // Validation reports a reversed range separately.
    if (to < from) return [];
    const step = Number(((to - from) / 4).toPrecision(12)) || 1;
    const message = `A range needs a step unless "from" and "to" are integers. Add one, for example {from: ${from}, to: ${to}, step: ${step}}.`;
    return [{ path: ['sweep', name], message }];
  });
}

/** Rejects a sweep that mixes experiment kinds, because each kind has its own metrics and needs its own columns. */
function kindProblems(experiment: Experiment): readonly Problem[] {
  return axesOf(experiment).flatMap(({ name, values }) => {
    if (name !== 'experiment' || values.every((kind) => kind === experiment.experiment)) return [];
    const message = "A sweep can't mix experiment kinds. Use a separate file for each kind.";
    return [{ path: ['sweep', name], message }];
  });
}

/** Rejects a seed so large that the sweep's seeds would exceed the largest safe integer and collide. */
function seedProblems({ seed = 0, sweep }: Experiment): readonly Problem[] {
  const repeat = sweep?.repeat ?? 1;
  if (seed <= Number.MAX_SAFE_INTEGER - (repeat - 1)) return [];
  const message = `The seed is too large for sweep.repeat = ${repeat}, because run k uses seed + k. Use a smaller seed.`;
  return [{ path: ['seed'], value: seed, message }];
}

/** Finds swept paths that have no effect or that overlap another swept path. */
function pathProblems(experiment: Experiment): readonly Problem[] {
  const axes = axesOf(experiment).flatMap(({ name, values }): readonly Axis[] => {
    const path = parsePath(name);
    // Skip an invalid path here, because it's reported when each combination is validated.
    return path === undefined ? [] : [{ name, path, values }];
  });
  const simulated = experiment.engine === 'sim' && !axes.some(({ name }) => name === 'engine');
  return axes.flatMap((axis, index): readonly Problem[] => {
    const message = withoutEffect(axis, simulated) ?? overlapOf(axis, axes.slice(0, index));
    return message === undefined ? [] : [{ path: ['sweep', axis.name], message }];
  });
}

function withoutEffect({ path, values }: Axis, simulated: boolean): string | undefined {
  // `trace.level: sums` selects another simulator.
  if (path[0] === 'trace' && values.some((it) => (valueAt(it, ['level']) ?? it) === 'sums'))
    return undefined;
  const idle = WITHOUT_EFFECT.find(([field]) => isUnder(path, field));
  if (idle !== undefined) return `Sweeping this setting has no effect. ${idle[1]}`;
  const field = WITHOUT_EFFECT_IN_SIMULATOR.find((other) => isUnder(path, other));
  if (field === undefined || !simulated) return undefined;
  return `This setting has no effect in the simulator. Use engine: tcp, or remove ${pathText(field)} from the sweep.`;
}

function overlapOf({ path }: Axis, earlier: readonly Axis[]): string | undefined {
  const other = earlier.find((axis) => isUnder(path, axis.path) || isUnder(axis.path, path));
  if (other === undefined) return undefined;
  return `This setting overlaps with ${other.name}, so one would overwrite the other. Sweep only one of them, and include everything that varies in that setting's values.`;
}
