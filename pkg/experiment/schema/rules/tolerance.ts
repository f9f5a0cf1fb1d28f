/** Each kind of experiment declares which faults it tolerates, and any of those can be scheduled or random. */
import { killRestriction, roomForCrashes } from '../../crashes.ts';
import type { Experiment } from '../../experiment.ts';
import { kindSetting } from '../nodes.ts';
import { type Path, valueAt } from '../problem.ts';
import { actionOf } from '../schedule-entry.ts';
import { losesMessages, type FaultType, isLossy } from '../../../faults/traits.ts';
import { COUNTED_FAULTS, FAULT_OF_COUNT } from '../sections/random-faults.ts';
import type { ConfigRule } from './rule.ts';
import { scheduleEntries } from './schedule.ts';

/** Returns the requirement that rules out a fault, such as `sync-crash requires ...`, or undefined if it's tolerated. */
export type Intolerance<E> = (experiment: E, fault: FaultType) => string | undefined;

/** Builds the check that rejects a kind's intolerable faults, in both `faults.schedule` and `faults.random`. */
export function toleranceCheck<E extends Experiment>(
  intolerance: Intolerance<E>,
): ConfigRule<E>['check'] {
  return (experiment, refuse) => {
    const { random } = experiment.faults;
    const requested: (readonly [FaultType, Path])[] = [
      ...scheduleEntries(experiment)
        .filter(([entry]) => !isLossy(entry.fault) || losesMessages(actionOf(entry)))
        .map(([{ fault }, path]) => [fault, path] as const),
      ...COUNTED_FAULTS.filter((name) => Number(valueAt(random, [name])) > 0).map(
        (name) => [FAULT_OF_COUNT[name], ['faults', 'random', name]] as const,
      ),
    ];
    for (const [fault, path] of requested) {
      const reason = intolerance(experiment, fault);
      if (reason !== undefined)
        refuse.withoutValue(path, `${reason}, so it doesn't allow ${fault} faults`);
    }
  };
}

/** For the built-in algorithms that have an f, where every node that's killed counts toward it. */
export const RANDOM_KILLS_RULE: ConfigRule = {
  doc: 'Random crashes and restarts affect at most f nodes, including the nodes that are faulty in other ways.',
  reads: ['nodes', 'agreement', 'vectors', 'clocks', 'faults'],
  check(experiment, refuse) {
    const { random } = experiment.faults;
    const limit = `${experiment.experiment}.f`;
    if (random?.churn !== undefined)
      refuse.withoutValue(
        'faults.random.churn',
        `Churn restarts every node, but only ${limit} nodes can fail. Remove this setting.`,
      );
    for (const name of ['crashes', 'restarts'] as const) {
      if ((random?.[name] ?? 0) === 0 || roomForCrashes(experiment) > 0) continue;
      refuse(
        ['faults', 'random', name],
        killRestriction(experiment) ??
          `No more nodes can fail, because ${limit} is ${kindSetting(experiment, 'f')}. Raise it or remove this setting.`,
      );
    }
  },
};
