/** A search's first step: it finds the experiment's worst cases, and makes one that doesn't pass its first seed. */
import { warningsField } from '../../checkers/check.ts';
import type { ExperimentConfig, KindName } from '../../experiment/experiment.ts';
import {
  type Variant,
  type WorstRun,
  type WorstSearch,
  SEEDS_PER_CLIMB,
} from '../../experiment/search/kind-search.ts';
import { worstProgress } from '../../experiment/search/worst-progress.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import { yieldToEventLoop } from '../engine.ts';
import { drawsOf, planRun } from '../planner.ts';
import { paced } from '../sim/waits.ts';
import { type Job, runJob, type SeedResult } from './job.ts';
import type { SeedSearchOptions } from './search.ts';
import { keepsExperiment, withSearchDefaults } from './seed-experiment.ts';
import { leanOf, simRunner } from './trial.ts';
import type { Json } from '../../core/json.ts';

/** How many runs a climb gets for each of the search's seeds, and under `faults.worstCase`. */
const [STEPS_PER_SEED, SETTING_STEPS] = [1 / 2, 500];

/** A run that never ends is expensive, and has no metrics, so a climb gives up after this many. */
const UNFINISHED_MAX = 10;

export interface WorstCases extends Pick<SeedSearchOptions, 'standIn' | 'warnings'> {
  readonly worstRuns: readonly WorstRun<KindName>[];
}

/** @param isReported Whether to look even for worst cases that can't fail the search. */
export async function findWorstCases(
  task: Omit<SeedSearchOptions, 'progress'>,
  isReported = false,
): Promise<WorstCases> {
  const { firstSeed: seed, fast, signal, run = simRunner(fast) } = task;
  const config = withSearchDefaults(task.config);
  const { attacks } = kindOf(config).search;
  const isBinding = attacks?.isBinding(config) === true;
  if (attacks === undefined || !keepsExperiment(task) || !(isBinding || isReported))
    return { worstRuns: [] };
  const resultOf = async (attack?: Variant<KindName>): Promise<SeedResult | undefined> => {
    const job = { ...task, seeds: [seed], isSearch: true, measured: false, untilFailure: true };
    return (await runJob({ ...job, standIn: attack && { ...attack, seed } }, run))[0];
  };
  const own = isBinding ? await resultOf() : undefined;
  const failedCheck = own?.verdict === 'fail' ? checkOf(own, task) : undefined;
  const { search, failing } = simulatorFor(config, seed, signal);
  const steps = Math.floor(STEPS_PER_SEED * task.runs);
  const climbSeeds = (): AsyncIterable<number> => climbSeedsOf(task);
  const worstRuns = await attacks.worst(config, { ...search, failedCheck, steps, climbSeeds });
  worstProgress.line?.clear();
  if (!isBinding || signal?.aborted === true) return { worstRuns };

  let found: WorstCases = { worstRuns };
  const claimed = worstRuns.filter(({ isUnclaimed }) => !isUnclaimed);
  for (const attack of [...claimed.flatMap((it) => it.attack ?? []), ...failing.values()]) {
    const result = await resultOf(attack);
    const standIn = { ...attack, seed };
    // The seed keeps a failure of another check, so that `--seed` finds what an earlier search reported for it.
    if (result?.verdict === 'fail' && [undefined, checkOf(result, task)].includes(failedCheck))
      return { worstRuns, standIn };
    const isOpen = result?.verdict === 'unknown' && result.vacuous !== true;
    if (isOpen && failedCheck === undefined) found = { standIn, ...found };
    found = { ...found, ...warningsField(found.warnings, result?.warnings) };
  }
  return found;
}

/** Returns the experiment that `faults.worstCase` stands for, if it takes runs to find that. */
export async function underWorstAttack(
  config: ExperimentConfig,
  seed: number,
): Promise<object | undefined> {
  const search = {
    ...simulatorFor(config, seed).search,
    failedCheck: undefined,
    steps: SETTING_STEPS,
    climbSeeds: () => climbSeedsOf({ firstSeed: seed, runs: 1 }),
  };
  const [worst] = (await kindOf(config).search.attacks?.worst(config, search)) ?? [];
  worstProgress.line?.clear();
  return worst?.attack?.config;
}

async function* climbSeedsOf({
  firstSeed,
  runs,
  signal,
}: Pick<SeedSearchOptions, 'firstSeed' | 'runs' | 'signal'>): AsyncGenerator<number> {
  for (let offset = 0; offset < runs; offset += SEEDS_PER_CLIMB) {
    if (signal?.aborted) return;
    yield firstSeed + offset;
    await yieldToEventLoop();
  }
}

function checkOf(
  { failure }: SeedResult,
  task: Pick<Job, 'check' | 'ignoredCheck'>,
): string | undefined {
  return task.check ?? failure?.checks.find(({ name }) => name !== task.ignoredCheck)?.name;
}

interface Simulator {
  readonly search: Pick<WorstSearch<KindName>, 'seed' | 'inputs' | 'measure'>;
  /** The first attack that failed each check. A climb can come across other bugs than the one that it's after. */
  readonly failing: ReadonlyMap<string, Variant<KindName>>;
}

function simulatorFor(config: ExperimentConfig, seed: number, signal?: AbortSignal): Simulator {
  const [run, failing] = [simRunner(true), new Map<string, Variant<KindName>>()];
  let unfinished = 0;
  const measure: WorstSearch<KindName>['measure'] = async (attack) => {
    await yieldToEventLoop();
    if (unfinished >= UNFINISHED_MAX || signal?.aborted === true) return undefined;
    const whole = withSearchDefaults({ ...attack.config, engine: 'sim' });
    const cheap = paced(leanOf(whole, []) ?? whole, 'hurried');
    const { outcome, reader, judgement } = await run(cheap, seed);
    for (const { name, verdict } of judgement.checks)
      if (verdict === 'fail' && !failing.has(name)) failing.set(name, attack);
    if (outcome.orderly) return reader.metrics();
    unfinished += outcome.isStorm === true ? UNFINISHED_MAX : 1;
    return undefined;
  };
  const inputs = (): readonly Json[] => drawsOf(planRun(config, seed)).inputs;
  return { search: { seed, inputs, measure }, failing };
}
