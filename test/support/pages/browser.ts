/**
 * Starts headless Chromium for browser tests, using the executable in the `CHROMIUM` environment variable or else
 * searching the PATH. If there's no browser, the tests are skipped, unless `REQUIRE_BROWSER` is set, in which case they
 * fail.
 */
import { accessSync, constants, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import type { Context } from 'mocha';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];

/** These flags keep Chromium from making background network requests. */
const ARGUMENTS = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

function browserPath(): string | undefined {
  const named = process.env['CHROMIUM'];
  if (named !== undefined && named !== '') return named;
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  return folders.flatMap((folder) => NAMES.map((name) => join(folder, name))).find(isProgram);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Starts the browser from a `before` hook. If there's no browser, it prints a notice and skips the tests. */
export async function startBrowser(test: Pick<Context, 'skip'>): Promise<Browser> {
  const executablePath = browserPath();
  if (executablePath === undefined) {
    const message = 'there is no Chromium on the PATH';
    if ((process.env['REQUIRE_BROWSER'] ?? '') !== '') throw new Error(message);
    process.stderr.write(`  skipped: ${message}\n`);
    test.skip();
  }
  // Disable Chromium's sandbox when running as root, where it doesn't work.
  const chromiumSandbox = process.getuid?.() !== 0;
  return await chromium.launch({ executablePath, args: ARGUMENTS, chromiumSandbox });
}

export interface OpenPage {
  readonly page: Page;
  /** The page's errors, console warnings, and external requests. */
  readonly complaints: readonly string[];
}

export async function openPage(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<OpenPage> {
  const [own = url] = url.split('#');
  const page = await browser.newPage(options);
  const complaints: string[] = [];
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) complaints.push(message.text());
  });
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('request', (request) => {
    // Don't count `blob:` URLs as external requests, because the page creates them itself.
    if (!request.url().startsWith(own) && !request.url().startsWith('blob:'))
      complaints.push(`asks for ${request.url()}`);
  });
  await page.goto(url);
  return { page, complaints };
}

const AXE = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

/** Returns the accessibility violations that axe-core finds, one per line. */
export async function accessibilityFlaws(page: Page): Promise<readonly string[]> {
  // Evaluate the source directly, because the page's content security policy would block a script element.
  await page.evaluate(readFileSync(AXE, 'utf8'));
  return await page.evaluate(async () => {
    const { axe } = globalThis as unknown as { axe: AxeLike };
    const { violations } = await axe.run();
    return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
  });
}

interface AxeLike {
  run(): Promise<{
    readonly violations: readonly {
      readonly id: string;
      readonly nodes: readonly { readonly html: string }[];
    }[];
  }>;
}
