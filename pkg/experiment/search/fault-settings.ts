/** Hints for enabling each type of fault. Simulation tests and sweeps show them for faults that weren't tested. */
import type { CommonExperiment, Experiment } from '../experiment.ts';
import { randomFaultsOf } from '../random-faults.ts';
import type { CountedFault } from '../schema/sections/random-faults.ts';
import { kindSetting, byzantineIds } from '../schema/nodes.ts';
import { scheduledCrashes } from '../schema/schedule-entry.ts';

export const ADD_LOSS = '--set network.loss=0.1';
export const ADD_DUPLICATES = '--set network.duplicate=0.1';
export const ADD_ENTRY = 'add entries to faults.schedule';

/** Returns the hint for a fault type that `faults.random` can generate. */
export function addRandom(config: Pick<CommonExperiment, 'faults'>, kind: CountedFault): string {
  const random = randomFaultsOf(config);
  // Suggest `all` unless it or this type's own count is already set. Raising `all` would still skip types at random.
  const isLeftOut = random?.[kind] !== undefined || (random?.all ?? 0) > 0;
  return `--set faults.random.${isLeftOut ? kind : 'all'}=5`;
}

/** Returns the hint `setting` if f allows one more faulty node. Otherwise, returns a hint to raise f. */
export function addFaulty(config: Experiment, setting: string): string {
  const faulty =
    byzantineIds(config).length + (config.faults.plan?.length ?? 0) + scheduledCrashes(config);
  return faulty < (kindSetting(config, 'f') ?? 0) ? setting : raiseF(config);
}

export function raiseF({ experiment }: Pick<Experiment, 'experiment'>): string {
  return `raise ${experiment}.f to enable them`;
}

export function addCrashes(config: Experiment): string {
  // Suggest editing `faults.plan` if it's set, because even an empty plan turns off random crashes.
  const isPlanned = config.faults.plan !== undefined;
  return addFaulty(
    config,
    isPlanned ? 'add entries to faults.plan' : '--set faults.crash.probability=0.05',
  );
}
