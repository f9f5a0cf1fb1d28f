/**
 * A search aims faults at any part of a fixed run, so they can leave a correct protocol too little time to recover
 * before its final checks. If such a run doesn't pass, the seed's run is a longer one instead.
 */
import { type Finding, worstOf } from '../../checkers/check.ts';
import { duration } from '../../core/rounding.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { ExperimentConfig, KindName } from '../../experiment/experiment.ts';
import { resolvedOf } from '../planner.ts';
import type { Runner, Trial } from './trial.ts';
import { lastHealMs } from '../../faults/schedule.ts';

export function mayNeedTimeToRecover<K extends KindName>(config: ExperimentConfig<K>): boolean {
  return kindOf<K>(config).search.lengthening?.mayBeNeeded(config) === true;
}

/** Returns the trial that counts for a seed, given its first one. */
export async function withTimeToRecover(first: Trial, run: Runner): Promise<Trial> {
  const { plan, judgement } = first;
  if (judgement.verdict === 'pass' || !mayNeedTimeToRecover(plan.config)) return first;
  const listed = resolvedOf(plan);
  const { seed } = plan.setup;
  const healMs = lastHealMs(plan.schedule.slice(plan.config.faults.schedule.length));
  const longer = kindOf(listed).search.lengthening?.apply(listed, healMs) ?? listed;
  const later = await run(longer, seed);
  if (later.judgement.verdict !== 'fail') return later;

  const failedWithoutFaults = async (config: ExperimentConfig): Promise<readonly string[]> => {
    const schedule = config.faults.schedule.slice(0, plan.config.faults.schedule.length);
    const { checks } = (
      await run(Object.assign({}, config, { faults: { ...config.faults, schedule } }), seed)
    ).judgement;
    return checks.flatMap(({ name, verdict }) => (verdict === 'fail' ? name : []));
  };
  const dependsOnLength = await failedWithoutFaults(longer);
  if (dependsOnLength.length === 0) return later;
  // This bug needs neither faults nor more time.
  if ((await failedWithoutFaults(listed)).length > 0 && judgement.verdict === 'fail') return first;
  const checks = later.judgement.checks.map((finding): Finding => {
    const { name } = finding;
    if (!dependsOnLength.includes(name)) return finding;
    const detail =
      "It failed after the faults, and a longer run can't show whether the nodes recover, because it fails even without faults. " +
      "Make the check independent of the run's length, or set faults.random.forMs and lastMs so that the nodes have time to recover.";
    const passed = judgement.checks.find((it) => it.name === name && it.verdict === 'pass');
    return passed ?? { name, verdict: 'unknown', detail };
  });
  const verdict = worstOf(checks);
  // The longer run would fail anyway, so only the first one is worth saving.
  const shown = verdict === 'unknown' ? first : later;
  return { ...shown, judgement: { ...later.judgement, checks, verdict } };
}

/** Says how much longer a seed's run was than the user's. Returns undefined if it wasn't. */
export function lengtheningText(
  given: ExperimentConfig,
  ran: ExperimentConfig,
): string | undefined {
  const [before = 0, after = 0] = [given, ran].map((it) => kindOf(it).configuredMs?.(it));
  return after > before
    ? `The search lengthened the run from ${duration(before)} to ${duration(after)}, to give the nodes time to recover from its faults.`
    : undefined;
}
