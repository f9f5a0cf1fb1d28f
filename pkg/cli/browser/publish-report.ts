/** Writes `report.html` and prints its path. Building the page can be slow, so commands print the verdict first. */
import { existsSync } from 'node:fs';
import { pathsIn } from '../../config/paths.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { resolve } from 'node:path';
import { errorText } from '../../core/errors.ts';
import { writeReport } from '../../lab/report/report-file.ts';
import type { Page } from '../../report/page.ts';
import { displayPath } from '../shell/invocation.ts';
import { openInBrowser } from './open-browser.ts';
import { labelledLine } from '../view/verdict-lines.ts';

type MakePage = () => Page | Promise<Page>;

interface ReportOptions {
  readonly folder: string;
  readonly out: NodeJS.WritableStream;
  readonly quiet: boolean;
  readonly open: boolean;
  readonly config?: ExperimentConfig;
}

/** Writes the report, prints its path, and opens it if requested. */
export async function publishReport(
  makePage: MakePage,
  { folder, out, quiet, open, config }: ReportOptions,
): Promise<void> {
  const path = await tryWriteReport(folder, makePage, config);
  if (path === undefined) return;
  if (!quiet) out.write(`${labelledLine('Report', displayPath(path))}\n`);
  if (open) await openReport(path);
}

/** Opens a report in the browser, or prints why it couldn't. */
export async function openReport(path: string): Promise<void> {
  const failure = await openInBrowser(resolve(path));
  if (failure !== undefined) {
    process.stderr.write(
      `Couldn't open a browser (${failure}). Open this file manually: ${path}\n`,
    );
  }
}

/** Writes the report and returns its path. On error, warns and returns undefined so that the run doesn't fail. */
export async function tryWriteReport(
  folder: string,
  makePage: MakePage,
  config?: ExperimentConfig,
): Promise<string | undefined> {
  try {
    const given = process.argv
      .slice(2)
      .filter((word) => existsSync(word))
      .map((word) => resolve(word));
    return writeReport(folder, await makePage(), [...given, ...(config ? pathsIn(config) : [])]);
  } catch (error) {
    const [reason] = errorText(error).split('\n', 1);
    process.stderr.write(`Couldn't write report.html: ${reason}\n`);
    return undefined;
  }
}
