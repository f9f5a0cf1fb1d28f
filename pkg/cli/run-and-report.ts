/** Runs an experiment, shows its progress, and reports the result. Shared by `run` and `master`. */
import type { Engine } from '../lab/engine.ts';
import { type RunFolder, openMasterLog } from '../lab/folder/run-folder.ts';
import { drawSeed, runExperiment } from '../lab/run.ts';
import { listenForInterrupt } from './shell/command.ts';
import type { OutputArguments } from './options/experiment-options.ts';
import { EXIT } from './shell/exit-codes.ts';
import type { Page } from '../report/page.ts';
import { displayPath } from './shell/invocation.ts';
import { openReport, tryWriteReport } from './browser/publish-report.ts';
import { hasColour, terminalWidth } from './view/terminal.ts';
import { canExplain, isStuck } from '../lab/report/page.ts';
import { causeOf } from './view/cause-lines.ts';
import { LiveView } from './browser/live-view.ts';
import { createProgressView } from './view/progress.ts';
import {
  repeatCommandText,
  runFindings,
  runFooter,
  verdictLine,
  exportCommandText,
} from './view/summary.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';

interface RunAndReportOptions extends OutputArguments {
  readonly folder: RunFolder;
  readonly config: ExperimentConfig;
  readonly engine: Engine;
  /** Whether to show the run live in a browser, where the user can inject faults. */
  readonly ui?: boolean;
  /** The `--launch` command, which starts programs on other hosts. */
  readonly launch?: string | undefined;
}

/** Returns the exit code. Throws `ERR_RUN_FOLDER` if the result was printed but couldn't be saved. */
export function runAndReport(options: RunAndReportOptions): Promise<number> {
  return runInLockedFolder(options).finally(() => options.folder.release());
}

async function runInLockedFolder(options: RunAndReportOptions): Promise<number> {
  const { config, folder, engine, json, quiet, open, details, ui = false, launch } = options;
  const seed = config.seed ?? drawSeed();
  const out = json ? process.stderr : process.stdout;
  const interrupt = listenForInterrupt();
  const live = ui ? await LiveView.open(config, seed) : undefined;
  // Print the URL before creating the progress view, because the view's redraws would erase the URL.
  await live?.announce({ out, open, signal: interrupt.signal });
  const view = createProgressView({ config, seed, out, quiet });
  const log = openMasterLog(folder);
  const path = displayPath(folder.path);
  try {
    const { result, unwritten, traceLost, page } = await runExperiment({
      config,
      seed,
      folder,
      engine,
      observe: (event) => {
        view.observe(event);
        live?.observe(event);
      },
      ...(live === undefined ? {} : { control: live.control }),
      signal: interrupt.signal,
      log: log.write,
    });
    view.end();
    let made: Promise<Page> | undefined;
    const madePage = (): Promise<Page> => (made ??= page());
    const screen = { colour: hasColour(out), columns: terminalWidth(out), launch, details, config };
    if (quiet && !json) out.write(verdictLine(result));
    if (!quiet) {
      const findings = runFindings(result, screen);
      const verdict = findings + runFooter(result, path, screen);
      if (canExplain(result) || isStuck(result))
        out.write(await causeOf(madePage(), screen, verdict));
      out.write(findings);
    }
    if (json) process.stdout.write(`${JSON.stringify(result)}\n`);
    if (traceLost !== undefined) {
      process.stderr.write(`${traceLost.code}: ${traceLost.message}\n`);
    }
    const withCommand = async (): Promise<Page> => ({
      ...(await madePage()),
      repeat: repeatCommandText(path, launch),
      exportCommand: exportCommandText(path),
    });
    const report =
      unwritten === undefined ? await tryWriteReport(folder.path, withCommand, config) : undefined;
    await live?.end(result, unwritten === undefined ? withCommand : madePage, report);
    if (!quiet) out.write(runFooter(result, path, screen, report));
    if (unwritten !== undefined) throw unwritten;
    // Don't open the report if the live view is already open in a browser.
    if (report !== undefined && open && live === undefined) await openReport(report);
    return EXIT[result.verdict];
  } finally {
    view.end();
    live?.close();
    interrupt.dispose();
    await log.end();
  }
}
