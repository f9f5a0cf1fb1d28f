/** Checks that stored runs belong to an experiment before they're resumed or merged. */
import { isAbsolute } from 'node:path';
import { axesOf, combinationsOf } from '../../config/combinations.ts';
import { withDependentDefaults } from '../../config/dependent-defaults.ts';
import { mapPaths } from '../../config/paths.ts';
import { validate } from '../../config/validate.ts';
import { withoutField } from '../../config/written-settings.ts';
import { isRecord, isSameJson, propertiesOf } from '../../core/json.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { differingCode, type CodeDigests } from '../code/code-version.ts';
import { shortList } from '../../core/wording.ts';
import { upgradeDefaults, withFullWindow } from '../stored/upgrade.ts';
import { OWN_VERSION } from '../stored/own-version.ts';

/** An experiment and the hashes of the code that it references. Data from its CSV files is part of `config`. */
export interface ExperimentVersion {
  readonly config: ExperimentConfig;
  readonly code: CodeDigests;
}

/** An experiment version as read from a file. Earlier releases didn't store hashes. */
interface StoredVersion {
  readonly config?: unknown;
  readonly build?: unknown;
  readonly code?: CodeDigests | undefined;
}

/** The maximum number of settings to list in a message. */
const LISTED_MAX = 4;

/**
 * Returns a clause that describes how two experiments differ, or undefined if they match. Ignores a sweep's run count
 * and the location of the code. Settings that were added after the experiment was stored get their defaults.
 */
export function differenceOf(stored: StoredVersion, now: ExperimentVersion): string | undefined {
  const { experiment } = validate(stored.config);
  if (experiment === undefined) return 'the stored experiment is invalid';
  const named = { ...experiment, name: experiment.name ?? '' };
  const before = stored.build === OWN_VERSION ? named : upgradeDefaults(named, now.config);
  // Without hashes, paths are the only way to tell whether the code is the same.
  const [a, b] =
    stored.code === undefined
      ? [withFullWindow(before), withFullWindow(now.config)]
      : [withoutPaths(before), withoutPaths(now.config)];
  const code = stored.code === undefined ? undefined : differingCode(stored.code, now.code);
  const clauses = [
    differingSettings(a, b) ??
      differingCombination(a, b) ??
      (stored.build === OWN_VERSION ? differingOmissions(a, b) : undefined),
    code && `the code in ${code} is different`,
  ].filter((clause) => clause !== undefined);
  return clauses.length === 0 ? undefined : clauses.join(', and ');
}

/**
 * Compares only the settings that no upgrade can change. That's enough to reuse another version's folder, because its
 * runs are backed up and repeated. It isn't enough for a merge, whose verdict speaks for the shards.
 */
export function differingIdentity(stored: unknown, now: ExperimentConfig): string | undefined {
  return settingsClause(differingFields(identityOf(stored), identityOf(now)));
}

function identityOf(config: unknown): object {
  const { experiment, name, engine, seed, sweep } = propertiesOf(config);
  const axes = Object.keys(propertiesOf(sweep)).filter(
    (key) => !/^(?:repeat|skipInvalid)$/.test(key),
  );
  return { experiment, name, engine, seed, sweep: axes };
}

/** Returns a clause that names the settings that differ, or undefined if there are none. */
function differingSettings(a: ExperimentConfig, b: ExperimentConfig): string | undefined {
  return settingsClause(differingFields(comparableForm(a), comparableForm(b)));
}

function settingsClause(fields: readonly string[]): string | undefined {
  if (fields.length === 0) return undefined;
  return `the experiment has different settings for ${shortList(fields, LISTED_MAX, LISTED_MAX)}`;
}

/** Compares two sweeps with the same settings. They still differ if only one spells out a default that would vary. */
function differingCombination(a: ExperimentConfig, b: ExperimentConfig): string | undefined {
  const [written, other] = [a.fromFiles?.written, b.fromFiles?.written];
  if (written === undefined || isSameJson(written, other)) return undefined;
  const [before = [], after = []] = [a, b].map((sweep) =>
    combinationsOf(sweep).map(({ data }) => validate(data).experiment),
  );
  const [field] = before.flatMap((experiment, i) => differingFields(experiment, after[i]));
  return field === undefined
    ? undefined
    : `some combinations have different settings${field && ` for ${field}`}`;
}

/** A search treats some defaults differently from the same values in a file. */
function differingOmissions(a: ExperimentConfig, b: ExperimentConfig): string | undefined {
  const [first = [], second = []] = [a, b].map(({ fromFiles }) => fromFiles?.omitted);
  const all = [...first, ...second];
  return settingsClause(all.filter((name) => first.includes(name) !== second.includes(name)));
}

function withoutPaths(config: ExperimentConfig): ExperimentConfig {
  return mapPaths(config, (path) => (isAbsolute(path) ? '' : path));
}

/**
 * Normalizes an experiment for comparison. Sweep axes become a list, because their order determines how combinations
 * are numbered. Notes about data read from files are dropped, because they're only for display.
 */
function comparableForm(config: ExperimentConfig): unknown {
  // Releases up to 0.4 stored these fields with their defaults.
  const fromFiles = config.fromFiles?.combinations?.map(({ values, fields }) => ({
    values,
    fields: withoutField(withDependentDefaults(fields), ['master']),
  }));
  return JSON.parse(JSON.stringify({ ...config, fromFiles, sweep: axesOf(config) }));
}

function differingFields(a: unknown, b: unknown, path: readonly string[] = []): readonly string[] {
  if (isSameJson(a, b)) return [];
  if (!isRecord(a) || !isRecord(b) || path.length === 3) return [path.join('.')];
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].flatMap((key) =>
    differingFields(a[key], b[key], [...path, key]),
  );
}
