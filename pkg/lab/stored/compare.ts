/** Compares two stored runs: their settings, verdicts, figures and times. */
import { isDeepStrictEqual } from 'node:util';
import { LabError } from '../../core/errors.ts';
import { isSameCode } from '../../experiment/user-code/bundle.ts';
import { validate } from '../../config/validate.ts';
import { figuresOfStored } from './judge.ts';
import type { StoredRun } from './stored-run.ts';
import { isRecord } from '../../core/json.ts';

export interface Difference {
  readonly name: string;
  /** null: the run does not have it. */
  readonly values: readonly [unknown, unknown];
}

/** Holds the settings that differ, and all other values whether they differ or not. */
export interface Comparison {
  readonly version: 1;
  readonly runs: readonly [string, string];
  readonly settings: readonly Difference[];
  /** The user's code files that both runs have, but with different code. */
  readonly code: readonly string[];
  /** The verdict of the run as `verdict`, and those of its checks. */
  readonly verdicts: readonly Difference[];
  /** The numbers by which sweeps compare runs, and `runMs` and `startupMs`. */
  readonly figures: readonly Difference[];
}

type Fields = Readonly<Record<string, unknown>>;

/** @throws {LabError} `ERR_COMPARE` for runs of different kinds. */
export function compareRuns(a: StoredRun, b: StoredRun): Comparison {
  const [first, second] = [a.result.experiment, b.result.experiment];
  if (first !== second) {
    throw new LabError(
      'ERR_COMPARE',
      `${a.folder} is a run of ${first} and ${b.folder} one of ${second}: only runs of the same kind have ` +
        'something in common',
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

/** The settings by path. Fields that are newer than the run get their current defaults. */
function settingsOf({ result: { config } }: StoredRun): Fields {
  const { experiment = config } = validate(config);
  return Object.fromEntries(flatten(experiment, ''));
}

/** Lists, such as the inputs, are single settings. */
function flatten(value: unknown, path: string): (readonly [string, unknown])[] {
  if (!isRecord(value)) return [[path, value]];
  return Object.entries(value).flatMap(([name, field]) =>
    flatten(field, path === '' ? name : `${path}.${name}`),
  );
}
