/** Runs one test for the commands `test` and `challenge`: shows its progress, and stores its results in a folder. */
import type { BigJsonObject } from '../../maelstrom/json.ts';
import { blame, explanationLines } from '../../maelstrom/workbench/report/blame.ts';
import { runTest, type TestRunOptions } from '../../maelstrom/workbench/run.ts';
import { lowRateWarning } from '../../maelstrom/workbench/report/rate-warning.ts';
import type { TestSettings } from '../../maelstrom/workbench/settings.ts';
import { createStoreFolder } from '../../maelstrom/workbench/store.ts';
import type { CheckResult } from '../../maelstrom/workbench/verdict.ts';
import { SessionProgress } from './progress.ts';

export interface StoredTestOptions extends Pick<
  TestRunOptions,
  'settings' | 'workload' | 'bin' | 'args' | 'signal'
> {
  readonly out?: string | undefined;
  readonly logStderr?: boolean;
  /** Whether `jepsen.log` is written as JSON. */
  readonly logJson?: boolean;
  readonly logNetSend?: boolean;
  readonly logNetRecv?: boolean;
  /** Default: with processes, in real time. */
  readonly run?: typeof runTest;
  /** Where progress is shown. */
  readonly screen: NodeJS.WriteStream;
}

export interface StoredTest {
  readonly results: CheckResult;
  readonly folder: string;
  /** The path of `report.html`, if it could be written. */
  readonly report: string | undefined;
  /** What went wrong: the lines of `blame`. */
  readonly problems: readonly string[];
  /** A warning if the rate of operations was lower than requested. */
  readonly rateWarning: string | undefined;
}

export async function runAndStoreTest(options: StoredTestOptions): Promise<StoredTest> {
  const { settings, workload, bin, args, screen, run = runTest } = options;
  const startedAt = new Date();
  const folder = createStoreFolder(workload.name, options.out, startedAt);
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
    // Imported late, so that the report's code does not delay the start of the nodes.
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
      import('../publish-report.ts'),
      import('../../maelstrom/workbench/report/page.ts'),
    ]);
    const report = await tryWriteReport(folder.path, () =>
      pageOfRun({ run: finished, problems, nodes: settings.nodes.length, seed: settings.seed }),
    );
    return {
      results,
      folder: folder.path,
      report,
      problems: explanationLines(problems),
      rateWarning: lowRateWarning(history, settings),
    };
  } finally {
    progress.end();
  }
}

/** Describes what went wrong, including problems that fail no check, such as a line that is not a message. */
export function problemLines({ results, problems }: StoredTest): readonly string[] {
  if (problems.length === 0) return [];
  return [results['valid?'] === true ? 'What was odd:' : 'What went wrong:', ...problems, ''];
}

/** The settings in the form of `test.json`. */
function settingsToJson({ availability, ...settings }: TestSettings): BigJsonObject {
  return { ...settings, latency: { ...settings.latency }, availability: availability ?? null };
}
