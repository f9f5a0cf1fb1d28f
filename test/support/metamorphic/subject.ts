/**
 * Defines a test case with a known verdict, and loads it as a `Subject`: the experiment and source code that the
 * metamorphic tests transform.
 */
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import { parse } from 'yaml';
import type { Random } from '../../../pkg/core/random.ts';
import { read, REPO_ROOT } from '../repository.ts';

export type Checker = 'sim' | 'explore';

export interface Case {
  /** An experiment file, or a protocol to run on three nodes. The path is relative to the repository. */
  readonly file: string;
  readonly checker: Checker;
  readonly verdict: 'pass' | 'fail' | 'unknown';
  /** The check that fails. */
  readonly check?: string;
  /** The value of `protocol.settings.bug`. */
  readonly bug?: string;
  /** Settings to override, as with `--set`. */
  readonly set?: Readonly<Record<string, unknown>>;
  /** The seed of the run. Default: 1. */
  readonly seed?: number;
  /** Whether the simulator gives the same verdicts regardless of the schedule. */
  readonly anySchedule?: true;
  /** Whether the nodes are still active at `protocol.forMs`. */
  readonly neverQuiescent?: true;
  /** A time by which the violation has happened, and after which no network fault or pause can undo it. */
  readonly violatedByMs?: number;
  /** A node that plays no part in the violation. */
  readonly bystander?: string;
  /** The last send of the step that causes the violation. */
  readonly lastSend?: { readonly node: string; readonly afterSends: number };
}

/** The parts of an experiment file that the `Change` functions read. */
export interface Experiment {
  readonly experiment: string;
  readonly nodes: { readonly count?: number; readonly inputs?: unknown };
  readonly protocol?: {
    readonly file: string;
    readonly f?: number;
    readonly forMs?: number;
    readonly requests?: unknown;
    readonly load?: unknown;
  };
  readonly agreement?: { readonly rule?: string | { readonly file: string } };
  readonly faults?: {
    readonly schedule?: readonly object[];
    readonly random?: object;
    readonly liars?: object;
  };
}

export interface Subject {
  readonly experiment: Experiment;
  /** The JavaScript source of the custom protocol or rule. It's unset for built-in algorithms. */
  readonly source?: string;
}

export interface Changed extends Subject {
  readonly description: string;
}

/** Makes a change that can't affect the verdict. Returns undefined if there's no such change for this case. */
export type Change = (subject: Subject, random: Random, known: Case) => Changed | undefined;

/** The file name that `Subject.source` is saved under, and that the experiment refers to. */
export const SOURCE_FILE = 'source.mjs';

export function nameOf({ file, bug, check, checker }: Case): string {
  const path = file.split('/').slice(-2).join('/');
  const name = bug === undefined ? path : `${path} with the bug "${bug}"`;
  return `${name}${check === undefined ? '' : ` (${check})`} in ${checker}`;
}

export function loadSubject({ file, bug, set, seed = 1 }: Case): Subject {
  const written: Experiment = file.endsWith('.yaml')
    ? parse(read(file))
    : { experiment: 'protocol', protocol: { file: file.split('/').at(-1) }, nodes: { count: 3 } };
  const experiment = withSettings(written, {
    engine: 'sim',
    seed,
    ...set,
    ...(bug !== undefined && { 'protocol.settings.bug': bug }),
  });
  const rule = experiment.agreement?.rule;
  const code = experiment.protocol?.file ?? (typeof rule === 'object' ? rule.file : undefined);
  if (code === undefined) return { experiment };
  const setting = experiment.protocol === undefined ? 'agreement.rule.file' : 'protocol.file';
  return {
    experiment: withSettings(experiment, { [setting]: `./${SOURCE_FILE}` }),
    source: javaScriptOf(join(dirname(file), code)),
  };
}

/** Returns a copy of an experiment with some settings overridden by path, as in `{ 'protocol.f': 1 }`. */
export function withSettings(
  experiment: Experiment,
  settings: Readonly<Record<string, unknown>>,
): Experiment {
  const copy = structuredClone(experiment);
  for (const [path, value] of Object.entries(settings)) {
    const keys = path.split('.');
    let section = Object(copy);
    for (const key of keys.slice(0, -1)) section = section[key] ??= {};
    section[keys.at(-1)!] = structuredClone(value);
  }
  return copy;
}

/** Returns a file as one JavaScript module. It's compiled only if it has types or imports. */
function javaScriptOf(file: string): string {
  const text = read(file);
  if (file.endsWith('.mjs') && !/^import /m.test(text)) return text;
  const options = { absWorkingDir: REPO_ROOT, bundle: true, write: false, format: 'esm' } as const;
  return buildSync({ entryPoints: [file], ...options }).outputFiles[0]!.text;
}
