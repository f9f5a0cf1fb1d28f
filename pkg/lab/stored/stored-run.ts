/** Reads a stored run from its folder. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { LabError, errorText } from '../../core/errors.ts';
import { digestOf } from '../../experiment/user-code/bundle.ts';
import { valueAt } from '../../experiment/schema/problem.ts';
import { KIND_NAMES, kindOf } from '../../kinds/kind-lookup.ts';
import type { RunSetup } from '../../experiment/plan.ts';
import { LIAR_NAMES } from '../../faults/adversaries/names.ts';
import { exists } from '../../trace/folder.ts';
import { readTrace } from '../../trace/read.ts';
import type { TraceLevel, TraceRecord } from '../../trace/record.ts';
import { findStoredFolder } from './stored-folder.ts';
import type { ExperimentPlan, KindName, Result } from '../../experiment/experiment.ts';
import { recordsUntilEnd } from '../../trace/timeline.ts';
import { withoutModelLabel } from '../../core/stored-phrases.ts';

const EXPECTED = 'expected the folder of a run, such as runs/latest, or a file in it';

export class StoredRun {
  readonly folder: string;
  /** The result as stored. Results of older versions have fewer fields. */
  readonly result: Result;

  private constructor(folder: string, result: Result) {
    this.folder = folder;
    this.result = result;
  }

  /**
   * @param path The folder of a run, or a file in it.
   * @throws {LabError} `ERR_NO_RUN` when no run is there.
   */
  static open(path: string): StoredRun {
    if (!exists(path)) throw noRun(`${path} does not exist`);
    const stored = findStoredFolder(path);
    if (stored === undefined) throw noRun(`${path} holds no result.json`);
    const { path: folder, holds, page } = stored;
    if (holds === 'run') return new StoredRun(folder, readResult(join(folder, 'result.json')));
    const where = exists(page)
      ? `its page is ${page}`
      : 'it has no page, as it is a part, or has not ended';
    throw noRun(`${folder} holds a ${holds}, and no single run; ${where}`);
  }

  get tracePath(): string {
    return join(this.folder, 'trace.jsonl');
  }

  /** The user's code in the folder, by file name. */
  get code(): ReadonlyMap<string, string> {
    const names = readdirSync(this.folder).filter((name) => name.endsWith('.js'));
    return new Map(names.map((name) => [name, readFileSync(join(this.folder, name), 'utf8')]));
  }

  /** How much was recorded. */
  get level(): TraceLevel {
    return exists(this.tracePath) ? this.result.config.trace.level : 'off';
  }

  /** @throws {LabError} `ERR_TRACE` when the trace cannot be read. */
  records(): Generator<TraceRecord> {
    return recordsUntilEnd(readTrace(this.tracePath));
  }

  /**
   * The setup for the checks. The plan comes from the trace, because the current version might draw another one.
   * @throws {LabError} `ERR_TRACE` when the trace has no plan.
   */
  setup(): Pick<RunSetup, 'plan' | 'trace' | 'adversary'> {
    const named = valueAt(this.result.config, ['faults', 'liars', 'strategy']);
    const strategy = LIAR_NAMES.find((name) => name === named);
    return {
      plan: this.#plan(),
      trace: this.level,
      ...(strategy === undefined ? {} : { adversary: { strategy } }),
    };
  }

  #plan(): ExperimentPlan {
    for (const { kind, plan } of this.records()) {
      if (kind !== 'run') continue;
      // It was valid when it was written, and fields are only added.
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion
      return this.#withCode(plan as unknown as ExperimentPlan);
    }
    throw new LabError(
      'ERR_TRACE',
      `${this.tracePath} has no record "run" with the plan of the run`,
    );
  }

  /** The trace has only the digest of the user's code. The code itself is a file in the folder. */
  #withCode<K extends KindName>(plan: ExperimentPlan<K>): ExperimentPlan<K> {
    const codeOf = (digest: string): string => {
      const files = this.code;
      const code = [...files.values()].find((text) => digestOf(text) === digest);
      if (code !== undefined) return code;
      throw new LabError(
        'ERR_TRACE',
        `${this.folder} has no longer the code of the run (${[...files.keys()].join(', ') || 'a .js file'}): its checks would not ` +
          'be those of the run',
      );
    };
    return kindOf<K>(plan).mapUserCode?.(plan, codeOf) ?? plan;
  }
}

function noRun(problem: string): LabError {
  return new LabError('ERR_NO_RUN', `${problem}; ${EXPECTED}`);
}

function readResult(file: string): Result {
  let data: unknown;
  try {
    data = JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    throw noRun(`${file} cannot be read: ${errorText(error)}`);
  }
  if (!isResult(data)) throw noRun(`${file} is not the result of a run`);
  const checks = data.checks.map((check) => ({
    ...check,
    detail: withoutModelLabel(check.detail),
  }));
  return { ...data, checks };
}

function isResult(data: unknown): data is Result {
  const experiment = valueAt(data, ['experiment']);
  return (
    valueAt(data, ['version']) === 1 &&
    KIND_NAMES.some((name) => name === experiment) &&
    typeof valueAt(data, ['config', 'trace', 'level']) === 'string'
  );
}
