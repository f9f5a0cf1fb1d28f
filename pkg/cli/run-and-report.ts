/** What `run` and `master` share: run the experiment, show its progress, and report the result. */
import type { Engine } from '../lab/engine.ts';
import { openMasterLog, type RunFolder } from '../lab/run-folder.ts';
import { drawSeed, runExperiment } from '../lab/run.ts';
import { listenForInterrupt } from './command.ts';
import type { OutputArguments } from './experiment-options.ts';
import { EXIT } from './exit-codes.ts';
import type { Page } from '../report/page.ts';
import { displayPath } from './invocation.ts';
import { publishReport } from './publish-report.ts';
import { hasColour, terminalWidth } from './view/terminal.ts';
import { canExplain } from '../lab/page.ts';
import { causeOf } from './view/cause-lines.ts';
import { LiveView } from './live-view.ts';
import { createProgressView } from './view/progress.ts';
import { repeatCommandText, runSummary, verdictLine } from './view/summary.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';

interface RunAndReportOptions extends OutputArguments {
  readonly config: ExperimentConfig;
  readonly folder: RunFolder;
  readonly engine: Engine;
  /** Shows the run live in a browser, and lets the user inject faults. */
  readonly ui?: boolean;
  /** How programs are started on other hosts. */
  readonly launch?: string | undefined;
}

/**
 * @returns the exit code of the verdict.
 * @throws {LabError} `ERR_RUN_FOLDER` when the result was printed but could not be saved.
 */
export async function runAndReport(options: RunAndReportOptions): Promise<number> {
  const { config, folder, engine, json, quiet, open, details, ui = false, launch } = options;
  const seed = config.seed ?? drawSeed();
  const out = json ? process.stderr : process.stdout;
  const interrupt = listenForInterrupt();
  const live = ui ? await LiveView.open(config, seed) : undefined;
  // This must precede the progress view, whose redraws would erase the URL.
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
    if (quiet && !json) out.write(verdictLine(result));
    if (!quiet) {
      const screen = { colour: hasColour(out), columns: terminalWidth(out) };
      if (canExplain(result)) out.write(await causeOf(madePage(), screen.columns));
      out.write(runSummary(result, path, { ...screen, launch, details, config }));
    }
    if (json) process.stdout.write(`${JSON.stringify(result)}\n`);
    if (traceLost !== undefined) {
      process.stderr.write(`${traceLost.code}: ${traceLost.message}\n`);
    }
    await live?.end(result);
    if (unwritten !== undefined) throw unwritten;
    const withCommand = async (): Promise<Page> => ({
      ...(await madePage()),
      repeat: repeatCommandText(path, launch),
    });
    // With the live view, a browser is already open.
    const shouldOpen = open && live === undefined;
    await publishReport(withCommand, { folder: folder.path, out, quiet, open: shouldOpen });
    return EXIT[result.verdict];
  } finally {
    view.end();
    live?.close();
    interrupt.dispose();
    await log.end();
  }
}
