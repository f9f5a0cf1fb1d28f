/** A fault on 0 nodes is ignored. That lets a sweep over the number of faulty nodes start from its baseline. */
import type { Experiment } from '../experiment/experiment.ts';
import { faultsOf, kindSetting } from '../experiment/schema/nodes.ts';
import type { Path } from '../experiment/schema/problem.ts';
import type { ScheduleEntry } from '../experiment/schema/schedule-entry.ts';
import { handlersOwnNode } from '../kinds/kind-lookup.ts';

function isEmpty({ nodes }: ScheduleEntry, experiment: Experiment): boolean {
  // A custom protocol's f defaults to 0, so there, `nodes: f` without any nodes is more likely a mistake.
  return (
    nodes === 0 ||
    (nodes === 'f' && !handlersOwnNode(experiment) && kindSetting(experiment, 'f') === 0)
  );
}

export function withoutEmptyFaults<E extends Experiment>(experiment: E): E {
  const { liars, ...others } = faultsOf(experiment);
  const schedule = others.schedule.filter((entry) => !isEmpty(entry, experiment));
  if (liars?.nodes !== 0 && schedule.length === others.schedule.length) return experiment;
  return {
    ...experiment,
    faults: { ...(liars?.nodes === 0 ? others : experiment.faults), schedule },
  };
}

/** Converts a path in the result of `withoutEmptyFaults` to the path in the user's experiment. */
export function writtenPath(path: Path, experiment: Experiment): Path {
  const [, section, index] = path;
  if (section !== 'schedule' || typeof index !== 'number') return path;
  const kept = experiment.faults.schedule.flatMap((entry, i) =>
    isEmpty(entry, experiment) ? [] : [i],
  );
  return path.with(2, kept[index] ?? index);
}
