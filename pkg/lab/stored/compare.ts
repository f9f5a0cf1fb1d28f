/** Compares the settings, verdicts, metrics, and timing of two stored runs. */
import { isDeepStrictEqual } from 'node:util';
import { LabError } from '../../core/errors.ts';
import { isSameCode } from '../../experiment/user-code/bundle.ts';
import { validate } from '../../config/validate.ts';
import { figuresOfStored } from './recheck.ts';
import type { StoredRun } from './stored-run.ts';
import { isRecord } from '../../core/json.ts';

export interface Difference {
  readonly name: string;
  /** Each run's value, or null if the run doesn't have one. */
  readonly values: readonly [unknown, unknown];
}

/** Lists only the settings that differ, but includes every verdict and metric. */
export interface Comparison {
  readonly version: 1;
  readonly runs: readonly [string, string];
  readonly settings: readonly Difference[];
  /** The user code files that exist in both runs but have different contents. */
  readonly code: readonly string[];
  /** The overall verdict (named `verdict`), followed by each check's verdict. */
  readonly verdicts: readonly Difference[];
  /** The metrics that sweeps use to compare runs, plus `runMs` and `startupMs`. */
  readonly figures: readonly Difference[];
}

type Fields = Readonly<Record<string, unknown>>;

/** @throws {LabError} `ERR_COMPARE` for runs of different kinds. */
export function compareRuns(a: StoredRun, b: StoredRun): Comparison {
  const [first, second] = [a.result.experiment, b.result.experiment];
  if (first !== second) {
    throw new LabError(
      'ERR_COMPARE',
      `Can't compare different kinds of experiments. The kind is "${first}" in ${a.folder} but "${second}" in ${b.folder}. Choose two runs of the same kind.`,
    );
  }
  const both = (fieldsOf: (run: StoredRun) => Fields): readonly Difference[] =>
    pairFields(fieldsOf(a), fieldsOf(b));
  return {
    version: 1,
    runs: [a.folder, b.folder],
    settings: both(settingsOf).filter(({ values: [x, y] }) => !isDeepStrictEqual(x, y)),
    code: [...a.code].flatMap(([name, text]) => {
      const other = b.code.get(name);
      return other === undefined || isSameCode(text, other) ? [] : [name];
    }),
    verdicts: both(({ result: { verdict, checks } }) => ({
      verdict,
      ...Object.fromEntries(checks.map((check) => [check.name, check.verdict])),
    })),
    figures: both((run) => ({
      ...(run.level !== 'off' && figuresOfStored(run)),
      ...run.result.timing,
    })),
  };
}

function pairFields(a: Fields, b: Fields): readonly Difference[] {
  const names = new Set([...Object.keys(a), ...Object.keys(b)]);
  return [...names].map((name) => ({ name, values: [a[name] ?? null, b[name] ?? null] }));
}

/** Returns the settings by path. Settings that were added after the run was recorded get their current defaults. */
function settingsOf({ result: { config } }: StoredRun): Fields {
  const { experiment = config } = validate(config);
  return Object.fromEntries(flatten(experiment, ''));
}

/** Flattens nested settings into paths. A list, such as the inputs, counts as a single setting. */
function flatten(value: unknown, path: string): (readonly [string, unknown])[] {
  if (!isRecord(value)) return [[path, value]];
  return Object.entries(value).flatMap(([name, field]) =>
    flatten(field, path === '' ? name : `${path}.${name}`),
  );
}
