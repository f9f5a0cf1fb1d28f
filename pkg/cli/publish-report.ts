/** Writes `report.html` after all other output, and prints its path. */
import { errorText } from '../core/errors.ts';
import { writeReport } from '../lab/report-file.ts';
import type { Page } from '../report/page.ts';
import { displayPath } from './invocation.ts';
import { openInBrowser } from './open-browser.ts';
import { labelledLine } from './view/verdict-lines.ts';

type MakePage = () => Page | Promise<Page>;

interface ReportOptions {
  readonly folder: string;
  readonly out: NodeJS.WritableStream;
  readonly quiet: boolean;
  /** Whether to open the report in a browser. */
  readonly open: boolean;
}

/** Writes the report, prints its path, and opens it if requested. */
export async function publishReport(
  makePage: MakePage,
  { folder, out, quiet, open }: ReportOptions,
): Promise<void> {
  const path = await tryWriteReport(folder, makePage);
  if (path === undefined) return;
  if (!quiet) out.write(`${labelledLine('pictures', displayPath(path))}\n`);
  if (open) await openReport(path);
}

/** Opens a report in the browser, or prints why that failed. */
export async function openReport(path: string): Promise<void> {
  const failure = await openInBrowser(path);
  if (failure !== undefined) {
    process.stderr.write(`No browser could be opened (${failure}). Open this file: ${path}\n`);
  }
}

/**
 * Never throws, as a missing report must not fail the run. An error becomes one line on stderr.
 * @param makePage May be slow, and may throw.
 * @returns the path of the report; undefined after an error.
 */
export async function tryWriteReport(
  folder: string,
  makePage: MakePage,
): Promise<string | undefined> {
  try {
    return writeReport(folder, await makePage());
  } catch (error) {
    const [reason] = errorText(error).split('\n', 1);
    process.stderr.write(`The page report.html could not be written: ${reason}\n`);
    return undefined;
  }
}
