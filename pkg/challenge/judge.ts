/** Searches each world of a challenge for a run in which a program breaks a promise. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Finding, Verdict } from '../checkers/check.ts';
import { ConfigError, LabError } from '../core/errors.ts';
import { configOf } from '../experiments/config/load.ts';
import { assertPlannable } from '../lab/run.ts';
import { experimentOf } from '../lab/search/job.ts';
import { searchSeedRange, unmetConditions } from '../lab/search/search.ts';
import { simRunner } from '../lab/search/trial.ts';
import { packageFile } from '../runtime/files.ts';
import { DEFINITION_FILE, type Challenge } from './definition.ts';
import type { ExperimentConfig } from '../experiments/experiment.ts';

export interface Attempt {
  readonly challenge: Challenge;
  /** The path of the learner's file. */
  readonly program: string;
  readonly seed: number;
}

export interface WorldResult {
  readonly world: string;
  readonly verdict: Verdict;
  /** For a world that did not pass: the reason, and the check that reported it. */
  readonly reason?: string;
  readonly check?: string;
  /** The run that failed, and how long it took in real time. */
  readonly failure?: { readonly config: ExperimentConfig; readonly tookMs: number };
}

/** The checks that every protocol gets, worded as promises. A challenge already names its own checks that way. */
const BUILT_IN_PROMISES: Readonly<Record<string, string>> = {
  termination: 'every living node decides',
  'no-errors': 'the program runs without an error',
  determinism: 'the same events always lead to the same actions',
};

export function promiseOf(check: string): string {
  return BUILT_IN_PROMISES[check] ?? check;
}

const JAVASCRIPT = /\.m?[jt]s$/i;

/** The number of seeds per world. A run in another language takes ten times as long, and learners check often. */
export function runsFor({ challenge, program }: Attempt): number {
  return JAVASCRIPT.test(program) ? challenge.runs : Math.ceil(challenge.runs / 4);
}

/** The virtual time after which nodes that are still sending count as never deciding. */
const RUN_MS = 20_000;

/** The limit on messages per node: twenty times what the solutions need. */
const SENDS_MAX = 5000;

/**
 * Tries the worlds in order, up to the first one that does not pass.
 * @throws {ConfigError} if the challenge itself is wrong.
 */
export async function* judgeAttempt(attempt: Attempt): AsyncGenerator<WorldResult> {
  validateChallenge(attempt.challenge);
  for (const world of Object.keys(attempt.challenge.worlds)) {
    let result = await judgeWorld(attempt, world);
    // Retry once, as a busy machine may have stalled a step.
    if (result.verdict === 'unknown') result = await judgeWorld(attempt, world);
    yield result;
    if (result.verdict !== 'pass') return;
  }
}

/** Plans every world without a learner's program, so that mistakes in the challenge are not blamed on the learner. */
export function validateChallenge(challenge: Challenge): void {
  for (const world of Object.keys(challenge.worlds)) {
    try {
      assertPlannable(worldConfig({ challenge, program: process.execPath, seed: 1 }, world, false));
    } catch (error) {
      if (!(error instanceof LabError || error instanceof ConfigError)) throw error;
      const issue = { path: `worlds.${world}`, message: error.message };
      throw new ConfigError(join(challenge.folder, DEFINITION_FILE), [issue]);
    }
  }
}

async function judgeWorld(attempt: Attempt, world: string): Promise<WorldResult> {
  const { program, seed } = attempt;
  // Only the first run checks determinism by running two copies of each node, as that takes twice as long.
  for (const twice of [true, false]) {
    const config = worldConfig(attempt, world, twice);
    try {
      assertPlannable(config);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return { world, verdict: 'fail', check: 'no-errors', reason: error.message };
    }
    const runs = twice ? 1 : runsFor(attempt);
    // Not `fast`: checks of cost need the encoded size of the messages.
    const found = await searchSeedRange({
      config,
      firstSeed: seed,
      runs,
      swarm: false,
      fast: false,
      run: simRunner(false),
    });
    const suspect = found.failed ?? (twice ? undefined : found.unknown);
    if (suspect !== undefined)
      return { world, ...(await confirmFailure(config, suspect, program)) };
    // A missing answer is fine: a client may submit a request that needs none.
    const [missing] = twice ? [] : unmetConditions(found).filter((name) => name !== 'an answer');
    if (missing !== undefined)
      return { world, verdict: 'unknown', reason: `No run has seen ${missing}.` };
  }
  return { world, verdict: 'pass' };
}

/** Reruns a seed: a failure counts only if it can be reproduced. */
async function confirmFailure(
  searched: ExperimentConfig,
  seed: number,
  program: string,
): Promise<Omit<WorldResult, 'world'>> {
  const config = { ...experimentOf({ config: searched, swarm: false }, seed), seed };
  const began = performance.now();
  const { verdict, checks } = (await simRunner(false)(config, seed)).judgement;
  const finding = checks.find((check) => check.verdict === verdict);
  if (verdict === 'pass' || finding === undefined) {
    const reason = `Seed ${seed} passed only on the second try. Does the program use a clock or random numbers of its own?`;
    return { verdict: 'unknown', reason };
  }
  const result = { verdict, check: finding.name, reason: reasonOf(finding, program) };
  return verdict === 'fail'
    ? { ...result, failure: { config, tookMs: performance.now() - began } }
    : result;
}

/** The detail of a finding, with the program's command line shortened to its name. */
export function reasonOf({ detail }: Finding, program: string): string {
  const name = basename(program);
  const reason = detail.replaceAll(commandOf(program).join(' '), name);
  return /[.?!]$/.test(reason) ? reason : `${reason}.`;
}

function worldConfig(
  { challenge, program }: Attempt,
  world: string,
  twice: boolean,
): ExperimentConfig {
  const { name, folder, experiment, worlds } = challenge;
  const defaults = {
    protocol: { checks: './checks.mjs', hideDeaths: true, sendsMax: SENDS_MAX },
    master: { runMs: RUN_MS },
  };
  const code = JAVASCRIPT.test(program)
    ? { file: resolve(program) }
    : { program: commandOf(program) };
  const sections: Challenge['experiment'] = {};
  for (const layer of [
    defaults,
    experiment,
    worlds[world] ?? {},
    { protocol: { ...code, twice } },
  ]) {
    for (const [section, fields] of Object.entries(layer))
      sections[section] = { ...sections[section], ...fields };
  }
  return configOf(
    { name, experiment: 'protocol', engine: 'sim', ...sections },
    { folder, overrides: {} },
  );
}

function commandOf(program: string): readonly string[] {
  const path = resolve(program);
  if (!/\.py$/i.test(path)) return [path];
  const python = ['python3', '-B', path];
  // Learners may submit their file without the module that it imports.
  if (existsSync(join(dirname(path), 'murmuration.py'))) return python;
  return ['env', `PYTHONPATH=${packageFile('#examples/protocol')}`, ...python];
}
