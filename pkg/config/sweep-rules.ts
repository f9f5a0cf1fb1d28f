/**
 * Conditions on the paths that a sweep varies. A row of its table is labelled with the values of its
 * combination, so each of them must be one with which the runs were made.
 */
import { isUnder, pathText, type Path, type Problem } from '../experiment/schema/problem.ts';
import { axesOf } from './combinations.ts';
import { parsePath } from './overrides.ts';
import type { Experiment } from '../experiment/experiment.ts';

/** Fields that change nothing about the runs of a sweep, and what to do instead. */
const WITHOUT_EFFECT: readonly (readonly [path: Path, remedy: string])[] = [
  [
    ['seed'],
    'run k of every combination has the seed `seed` + k; for more seeds raise sweep.repeat',
  ],
  [['name'], 'the name of an experiment changes nothing about its runs; leave it out'],
  [
    ['sweep'],
    'a sweep cannot vary itself; write its fields without "sweep.", for example repeat: 3',
  ],
  [['trace'], 'a sweep keeps no traces; leave it out'],
];

/** The same in the simulator, which has no sockets. */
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
}

/** Problems that would make the row labels of a sweep wrong. */
export function sweptPathProblems(experiment: Experiment): readonly Problem[] {
  return [...pathProblems(experiment), ...kindProblems(experiment), ...seedProblems(experiment)];
}

/** Kinds have figures of their own, and so other columns. */
function kindProblems(experiment: Experiment): readonly Problem[] {
  return axesOf(experiment).flatMap(({ name, values }) => {
    if (name !== 'experiment' || values.every((kind) => kind === experiment.experiment)) return [];
    const message = 'a sweep compares runs of one kind; make a file for each';
    return [{ path: ['sweep', name], message }];
  });
}

/** Beyond the largest exact integer, seeds would be the same. */
function seedProblems({ seed = 0, sweep }: Experiment): readonly Problem[] {
  const repeat = sweep?.repeat ?? 1;
  if (seed <= Number.MAX_SAFE_INTEGER - (repeat - 1)) return [];
  const message = `leaves no room for the seeds of sweep.repeat = ${repeat} runs; use a smaller one`;
  return [{ path: ['seed'], value: seed, message }];
}

/** Paths that have no effect, and those of which one sets what another one sets as well. */
function pathProblems(experiment: Experiment): readonly Problem[] {
  const axes = axesOf(experiment).flatMap(({ name }): readonly Axis[] => {
    const path = parsePath(name);
    // An invalid path is reported for each combination.
    return path === undefined ? [] : [{ name, path }];
  });
  const simulated = experiment.engine === 'sim' && !axes.some(({ name }) => name === 'engine');
  return axes.flatMap((axis, index): readonly Problem[] => {
    const message = withoutEffect(axis, simulated) ?? overlapOf(axis, axes.slice(0, index));
    return message === undefined ? [] : [{ path: ['sweep', axis.name], message }];
  });
}

function withoutEffect({ path }: Axis, simulated: boolean): string | undefined {
  const idle = WITHOUT_EFFECT.find(([field]) => isUnder(path, field));
  if (idle !== undefined) return `has no effect in a sweep: ${idle[1]}`;
  const field = WITHOUT_EFFECT_IN_SIMULATOR.find((other) => isUnder(path, other));
  if (field === undefined || !simulated) return undefined;
  return `has no effect in the simulator: use engine: tcp, or leave ${pathText(field)} out`;
}

function overlapOf({ path }: Axis, earlier: readonly Axis[]): string | undefined {
  const other = earlier.find((axis) => isUnder(path, axis.path) || isUnder(axis.path, path));
  if (other === undefined) return undefined;
  return (
    `sets the same as ${other.name}, so that one of them would replace the other; use one of the two, ` +
    'with all that is to vary in its values'
  );
}
