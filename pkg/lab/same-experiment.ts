/** Decides whether stored runs belong to an experiment, before they are continued or merged. */
import { isAbsolute } from 'node:path';
import { axesOf } from '../config/combinations.ts';
import { mapPaths } from '../config/paths.ts';
import { validate } from '../config/validate.ts';
import { isRecord, isSameJson } from '../core/json.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';
import { randomFaultsOf } from '../experiment/random-faults.ts';
import { WINDOW_MS } from '../experiment/schema/sections/random-faults.ts';
import { differingCode, type CodeDigests } from './code/code-version.ts';
import { shortList } from '../core/wording.ts';

/** An experiment, and the content of the code that it names. Its tables are part of `config`. */
export interface ExperimentVersion {
  readonly config: ExperimentConfig;
  readonly code: CodeDigests;
}

/** As read from a file. Earlier versions stored no digests. */
interface StoredVersion {
  readonly config?: unknown;
  readonly code?: CodeDigests | undefined;
}

/** The most fields that a sentence lists. */
const LISTED_MAX = 4;

/**
 * Says in a clause how two experiments differ; undefined if they are equal, apart from the number of runs of their
 * sweep and the places of their code. Fields that are newer than the stored one get their defaults.
 */
export function differenceOf(stored: StoredVersion, now: ExperimentVersion): string | undefined {
  const { experiment } = validate(stored.config);
  if (experiment === undefined) return 'its experiment is not valid';
  const before = { ...experiment, name: experiment.name ?? '' };
  // Without digests, paths are all that tells the code apart.
  const [a, b] =
    stored.code === undefined
      ? [withFullWindow(before), withFullWindow(now.config)]
      : [withoutPaths(before), withoutPaths(now.config)];
  const fields = differingFields(comparableForm(a), comparableForm(b));
  const code = stored.code === undefined ? undefined : differingCode(stored.code, now.code);
  const clauses = [
    fields.length > 0 && `the experiment differs in ${shortList(fields, LISTED_MAX, LISTED_MAX)}`,
    code !== undefined && `the code differs in ${code}`,
  ].filter((clause) => clause !== false);
  return clauses.length === 0 ? undefined : clauses.join(', and ');
}

function withoutPaths(config: ExperimentConfig): ExperimentConfig {
  return mapPaths(config, (path) => (isAbsolute(path) ? '' : path));
}

/** The versions without digests wrote the longest default of `faults.random.forMs` into the experiment. */
function withFullWindow<C extends ExperimentConfig>(config: C): C {
  const random = randomFaultsOf(config);
  if (random === undefined) return config;
  const forMs = random.forMs ?? WINDOW_MS;
  return { ...config, faults: { ...config.faults, random: { ...random, forMs } } };
}

/**
 * The axes are compared as a list, because their order determines the numbers of the combinations. The notes on what was
 * read from files are sentences for people, and do not count.
 */
function comparableForm(config: ExperimentConfig): unknown {
  const fromFiles = config.fromFiles?.combinations;
  return JSON.parse(JSON.stringify({ ...config, fromFiles, sweep: axesOf(config) }));
}

function differingFields(a: unknown, b: unknown, path: readonly string[] = []): readonly string[] {
  if (isSameJson(a, b)) return [];
  if (!isRecord(a) || !isRecord(b) || path.length === 3) return [path.join('.')];
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].flatMap((key) =>
    differingFields(a[key], b[key], [...path, key]),
  );
}
