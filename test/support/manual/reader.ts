/**
 * Follows a page of the manual the way a reader would: saves its files, applies its diffs, runs its commands, and
 * compares the quoted output with the real output.
 *
 * - A code block that starts with a file name in a comment, such as `// lease.mjs`, is saved under that name. If the
 *   file already exists, the block must be a quote from it.
 * - A `diff` block is applied to the files that the page has saved.
 * - An `sh` block is run. It must exit with 0, unless the page quotes a `FAIL` or `UNKNOWN` verdict.
 * - A `text` block must match the output of the last `sh` block, line for line. `[...]` leaves out whole lines.
 *
 * For an exception, put a comment such as `<!-- test: exit 65 -->` above the block:
 *
 * - `exit 65` expects that exit code.
 * - `with --seed 7` runs the command as printed, and then again with these options to compare the output.
 * - `server` waits for the command to print its address, and then presses Ctrl-C.
 * - `numbers vary` ignores the numbers in a `text` block.
 * - `long` runs the block only under `npm run test:long`.
 * - `skip because REASON` doesn't run the block. `test/tidy/readme.test.ts` still checks its options.
 */
import { spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { blocksOf, type Block } from '../documents.ts';
import { quickOrLong } from '../effort.ts';
import { REPO_ROOT } from '../repository.ts';
import { missingLine } from './quotes.ts';

const COPIED = ['cmd', 'config.yaml', 'dist/lib', 'dist/types', 'docs', 'examples', 'package.json'];

/** This is shorter than Mocha's timeout, which wouldn't show the block that hangs or its output. */
const BLOCK_MS_MAX = quickOrLong(1_200_000, 3_000_000);

export class Reader {
  readonly #folder: string;
  readonly #limitMs: number;
  readonly #saved = new Set<string>();
  /** The output of the most recent shell block, or undefined if that block didn't run. */
  #output: string | undefined;

  /** Turns an empty folder into a built copy of the repository, unless it's a project that has installed the package. */
  constructor(folder: string, { isProject = false, limitMs = BLOCK_MS_MAX } = {}) {
    this.#folder = folder;
    this.#limitMs = limitMs;
    if (isProject) return;
    for (const path of COPIED)
      cpSync(join(REPO_ROOT, path), join(folder, path), { recursive: true });
    symlinkSync(join(REPO_ROOT, 'node_modules'), join(folder, 'node_modules'));
    // Keep `--open` from starting a real browser.
    mkdirSync(join(folder, '.bin'));
    for (const opener of ['open', 'xdg-open'])
      writeFileSync(join(folder, '.bin', opener), '#!/bin/sh\n', { mode: 0o755 });
  }

  /**
   * @param lines Follows only the blocks from the first of these lines to just before the second.
   * @returns one message for each block that doesn't behave as the page says.
   */
  async follow(page: string, includeLong: boolean, lines = [0, Infinity]): Promise<string[]> {
    const [from = 0, to = Infinity] = lines;
    const blocks = blocksOf(page);
    const problems: string[] = [];
    for (const [index, block] of blocks.entries()) {
      if (block.line < from || block.line >= to) continue;
      const isSkipped = hasNote(block, 'skip') || (hasNote(block, 'long') && !includeLong);
      if (block.language === 'sh') this.#output = undefined;
      if (isSkipped) continue;
      const problem = await this.#step(block, quotesAfter(blocks, index));
      if (problem !== undefined) problems.push(`${page}:${block.line}: ${problem}`);
    }
    return problems;
  }

  /** Runs a shell script. With `stopAt`, presses Ctrl-C as soon as the output matches. */
  run(script: string, stopAt?: RegExp): Promise<{ code: number | null; output: string }> {
    const PATH = [join(this.#folder, '.bin'), dirname(process.execPath), process.env['PATH']].join(
      ':',
    );
    const child = spawn('sh', ['-ec', `exec 2>&1\n${script}`], {
      cwd: this.#folder,
      env: { ...process.env, PATH, NO_COLOR: '1' },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (!child.killed && stopAt?.test(output) === true) child.kill('SIGINT');
    });
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        resolve({ code: null, output: `${output}--- Still running after ${this.#limitMs} ms` });
        child.kill();
        child.stdout.destroy();
      }, this.#limitMs);
      child.on('close', (code) => {
        clearTimeout(timer);
        resolve({ code: child.killed ? 0 : code, output });
      });
    });
  }

  async #step(block: Block, quotes: string): Promise<string | undefined> {
    if (block.file !== undefined) return this.#saveOrCompare(block.file, block.code);
    if (block.language === 'diff') return this.#applyDiff(block.code);
    if (block.language === 'sh') return this.#runCommands(block, quotes);
    if (block.language !== 'text' || this.#output === undefined) return undefined;
    const missing = missingLine(block.code, this.#output, hasNote(block, 'numbers vary'));
    return missing === undefined
      ? undefined
      : `The output doesn't have this line here:\n${missing}\n--- Actual output:\n${this.#output}`;
  }

  /**
   * Saves a code block to its file. If the file comes from elsewhere, such as `examples/`, checks that it contains the
   * block's text instead.
   */
  #saveOrCompare(file: string, code: string): string | undefined {
    const path = join(this.#folder, file);
    if (!this.#saved.has(path) && (existsSync(path) || file.startsWith('examples/'))) {
      const missing = missingLine(code.replace(/.*\n/, ''), readFileSync(path, 'utf8'));
      return missing === undefined ? undefined : `${file} doesn't have this line here:\n${missing}`;
    }
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, code);
    this.#saved.add(path);
    return undefined;
  }

  #applyDiff(diff: string): string | undefined {
    const side = (omitted: string): string =>
      diff
        .split('\n')
        .filter((line) => !line.startsWith(omitted))
        .map((line) => line.slice(1))
        .join('\n');
    const [before, after] = [side('+'), side('-')];
    const places = [...this.#saved].flatMap((path) =>
      readFileSync(path, 'utf8')
        .split(before)
        .slice(1)
        .map(() => path),
    );
    const [path] = places;
    if (path === undefined || places.length > 1)
      return `The diff must match one place, but matches ${places.length}: ${places.map((each) => basename(each)).join(', ')}`;
    writeFileSync(
      path,
      readFileSync(path, 'utf8').replace(before, () => after),
    );
    return undefined;
  }

  async #runCommands(block: Block, quotes: string): Promise<string | undefined> {
    const script = block.code.trimEnd();
    const extra = noteValue(block, 'with');
    const expected = Number(noteValue(block, 'exit') ?? exitCodeOf(quotes));
    for (const each of extra === undefined ? [script] : [script, `${script} ${extra}`]) {
      const { code, output } = hasNote(block, 'server')
        ? await this.run(`exec ${each}`, /http:\/\/\S+\s/)
        : await this.run(each);
      if (code !== expected) return `Expected exit code ${expected}, but got ${code}:\n${output}`;
      this.#output = output;
    }
    return undefined;
  }
}

const noteValue = ({ notes }: Block, name: string): string | undefined =>
  notes.find((note) => `${note} `.startsWith(`${name} `))?.slice(name.length + 1);

export const hasNote = (block: Block, name: string): boolean =>
  noteValue(block, name) !== undefined;

/** Returns the output that the page quotes between a block and the next command. */
function quotesAfter(blocks: readonly Block[], index: number): string {
  const rest = blocks.slice(index + 1);
  const end = rest.findIndex(({ language }) => language === 'sh');
  return (end < 0 ? rest : rest.slice(0, end))
    .filter((block) => block.language === 'text' && !hasNote(block, 'skip'))
    .map(({ code }) => code)
    .join('');
}

function exitCodeOf(quotes: string): number {
  if (/^(?:FAIL| *✗) /m.test(quotes)) return 1;
  return /^UNKNOWN /m.test(quotes) ? 2 : 0;
}
