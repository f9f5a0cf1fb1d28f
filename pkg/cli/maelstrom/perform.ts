/** Runs one test for the `test` and `challenge` commands, showing its progress and storing its results in a folder. */
import { join } from 'node:path';
import { FolderLock, LOCK_FILE } from '../../lab/folder/folder-lock.ts';
import type { BigJsonObject } from '../../maelstrom/json.ts';
import { blame, explanationLines } from '../../maelstrom/workbench/report/blame.ts';
import { assertRunnable, runTest, type TestRunOptions } from '../../maelstrom/workbench/run.ts';
import { lowRateWarning } from '../../maelstrom/workbench/report/rate-warning.ts';
import type { TestSettings } from '../../maelstrom/workbench/settings.ts';
import { createStoreFolder } from '../../maelstrom/workbench/store.ts';
import type { CheckResult } from '../../maelstrom/workbench/verdict.ts';
import type { Page } from '../../report/page.ts';
import { SessionProgress } from './progress.ts';

export interface StoredTestOptions extends Pick<
  TestRunOptions,
  'settings' | 'workload' | 'bin' | 'args' | 'signal'
> {
  readonly out?: string | undefined;
  readonly logStderr?: boolean;
  /** Whether to write `jepsen.log` as JSON. */
  readonly logJson?: boolean;
  readonly logNetSend?: boolean;
  readonly logNetRecv?: boolean;
  /** Runs the test. The default uses real processes and real time. */
  readonly run?: typeof runTest;
  /** Adapts the report to a command that has its own criteria. */
  readonly revisePage?: (page: Page, results: CheckResult) => Page;
  /** The stream for progress output. */
  readonly screen: NodeJS.WriteStream;
}

export interface StoredTest {
  readonly results: CheckResult;
  readonly folder: string;
  /** The path to `report.html`, or undefined if it couldn't be written. */
  readonly report: string | undefined;
  /** The lines that explain what went wrong in the run. */
  readonly problems: readonly string[];
  /** A warning to show if the operation rate was lower than requested. */
  readonly rateWarning: string | undefined;
}

export async function runAndStoreTest(options: StoredTestOptions): Promise<StoredTest> {
  const { settings, workload, bin, args, screen, run = runTest } = options;
  if (run === runTest) assertRunnable(options);
  const startedAt = new Date();
  const folder = createStoreFolder(workload.name, options.out, startedAt);
  const lock = FolderLock.take(join(folder.path, LOCK_FILE));
  const progress = new SessionProgress({ ...options, out: screen });
  try {
    const { session, results: judged } = await run({
      ...options,
      logs: folder.logs,
      observer: progress,
      onSession: (started) => progress.watch(started),
      onDiagnosticLine: (node, line) => {
        if (options.logStderr) progress.print(`${node} ${line}`);
      },
    });
    const results = { ...judged, seed: settings.seed };
    const { history } = session.history;
    const journal = session.recorder.journal();
    // Imported lazily so that loading the report code doesn't delay node startup.
    const { writeTestReport } = await import('../../maelstrom/workbench/report/write.ts');
    const finished = {
      workload: workload.name,
      options: { ...settingsToJson(settings), bin, args },
      log: { startedAt, concurrency: settings.concurrency, json: options.logJson === true },
      history,
      journal,
      results,
    };
    writeTestReport(folder.path, finished);
    folder.linkLatest();
    const problems = blame(workload.name, history, journal, results);
    const [{ tryWriteReport }, { pageOfRun }] = await Promise.all([
      import('../browser/publish-report.ts'),
      import('../../maelstrom/workbench/report/page.ts'),
    ]);
    const rateWarning = lowRateWarning(history, settings);
    const report = await tryWriteReport(folder.path, () => {
      const { nodes, seed } = settings;
      const page = pageOfRun({ run: finished, problems, rateWarning, nodes: nodes.length, seed });
      return options.revisePage?.(page, results) ?? page;
    });
    return {
      results,
      folder: folder.path,
      report,
      problems: explanationLines(problems),
      rateWarning,
    };
  } finally {
    progress.end();
    lock.release();
  }
}

/** Describes what went wrong, including problems that don't fail a check, such as malformed output. */
export function problemLines({ results, problems }: StoredTest): readonly string[] {
  if (problems.length === 0) return [];
  return [results['valid?'] === true ? 'Warnings:' : 'What went wrong:', ...problems, ''];
}

/** Converts the settings to the format used in `test.json`. */
function settingsToJson({ availability, ...settings }: TestSettings): BigJsonObject {
  return { ...settings, latency: { ...settings.latency }, availability: availability ?? null };
}
