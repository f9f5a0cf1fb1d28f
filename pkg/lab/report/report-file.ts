/** Reads and writes `report.html`, a self-contained page that shows the results of a run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { escape } from '../../report/markup.ts';
import { packPage, unpackPage } from '../../report/pack.ts';
import type { Page } from '../../report/page.ts';
import { packageFile } from '../../runtime/files.ts';
import { replaceFile } from '../../trace/folder.ts';
import { type OutputFiles, assertReplaceable } from '../folder/own-files.ts';
import { withoutLocalPaths } from './local-paths.ts';
import { plainHtml } from '../../report/plain-page.ts';

export const REPORT_FILE: OutputFiles = { 'report.html': 'report' };

const DATA = /(<script type="application\/gzip\+base64" id="data">)(<\/script>)/;

/**
 * The caller must hold the folder's lock, and must have cleared any earlier report.
 * @param files See `withoutLocalPaths`.
 */
export function writeReport(folder: string, page: Page, files: readonly string[] = []): string {
  assertReplaceable(folder, REPORT_FILE);
  const path = join(folder, 'report.html');
  replaceFile(path, reportHtml(withoutLocalPaths(page, folder, files)));
  return path;
}

/**
 * Reads the data embedded in a report.
 * @throws {Error} if the file wasn't written by Murmuration.
 */
export function readReport(path: string): Page {
  const [, data = ''] = /id="data">([^<]+)</.exec(readFileSync(path, 'utf8')) ?? [];
  return unpackPage(gunzipSync(Buffer.from(data, 'base64')));
}

export function reportHtml(page: Page): string {
  const data = gzipSync(packPage(page)).toString('base64');
  // The replacements are functions, because `$&` has a special meaning in a replacement string.
  return readFileSync(packageFile('#lib/report.html'), 'utf8')
    .replace(/<title>.*?<\/title>/, () => `<title>${escape(page.summary)}</title>`)
    .replace(DATA, (_, start: string, end: string) => `${start}${data}${end}`)
    .replace('<main id="page">', (start) => start + plainHtml(page));
}
