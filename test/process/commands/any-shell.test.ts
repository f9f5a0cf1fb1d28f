/** Follows the README in the platform's own shell. This is the only test file that also runs on native Windows. */
import { exec } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { before, describe, it } from 'mocha';
import { long, quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const IS_WINDOWS = process.platform === 'win32';
const CLI = 'node cmd/murmuration.js';
const AS_WINDOWS = IS_WINDOWS ? CLI : 'node -r ./as-windows.cjs cmd/murmuration.js';
const ECHO = 'maelstrom test -w echo --node-count 1 --time-limit 1 --bin';
const SOURCES = 'cmd pkg examples config.yaml package.json package-lock.json tsconfig.json';

const IMITATION = `process.env.TEMP = require('node:os').tmpdir();
Object.defineProperty(process, 'platform', { value: 'win32' });
const fs = require('node:fs'), { renameSync } = fs;
fs.renameSync = (from, to) => {
  if (fs.existsSync(to + '/.')) throw new Error("On Windows, a rename can't replace a folder.");
  renameSync(from, to);
};
require('node:module').syncBuiltinESMExports();`;

/** Returns false under Wine, which has no junctions. */
function tryLink(target: string, link: string) {
  try {
    symlinkSync(target, link, 'junction');
    return existsSync(join(link, 'mocha'));
  } catch {
    return false;
  }
}

describe('a clone in a folder with a space and an accent', () => {
  const folder = temporaryFolders();
  let [cwd, hasLinks] = ['', false];
  const read = (path: string) => readFileSync(join(cwd, path), 'utf8');

  async function type(line: string, codes = [0]) {
    const [code, output] = await new Promise<[unknown, string]>((resolve) => {
      exec(line, { cwd }, (error, out, err) => resolve([error ? error.code : 0, out + err]));
    });
    expect(code, `${line}\n${output}`).to.be.oneOf(codes);
    return output;
  }

  const paste = (output: string, codes = [0]) =>
    type(/(?:Run again|Reproduce): +(.*)/.exec(output)![1]!, codes);

  before(async () => {
    cwd = join(folder(), 'CS 1380 é');
    const copy = (name: string) => cp(join(REPO_ROOT, name), join(cwd, name), { recursive: true });
    for (const name of SOURCES.split(' ')) await copy(name);
    hasLinks = tryLink(join(REPO_ROOT, 'node_modules'), join(cwd, 'node_modules'));
    if (!hasLinks) await copy('node_modules');
    writeFileSync(join(cwd, 'as-windows.cjs'), IMITATION);
    // An interrupted first build leaves its lock behind.
    mkdirSync(join(cwd, 'dist/lock'), { recursive: true });
    writeFileSync(join(cwd, `dist/lock/99999996@${encodeURIComponent(hostname())}`), '');
    await type(`${CLI} help`);
  });

  it('runs the main job twice, and prints commands that can be pasted back', async () => {
    const small = quickOrLong('--engine sim', '');
    await paste(await type(`node cmd/run.js --config config.yaml ${small} --out "runs/à moi"`));
  });

  it('points runs/latest to each new run', async function () {
    if (!hasLinks) this.skip();
    for (const seed of [1, 2]) {
      await type(`${AS_WINDOWS} run config.yaml --engine sim --seed ${seed}`);
      expect(JSON.parse(read('runs/latest/result.json'))).to.include({ seed });
    }
  });

  long('runs the launch scripts', async () => {
    const sets = '--set nodes.count=3 --set protocol.f=1 --set faults=null';
    await type(`node cmd/run.js examples/protocol/start.yaml ${sets} --print-scripts by-hand`);
    const scripts = ['master', 'n1', 'n2', 'n3'].map((id) => id + (IS_WINDOWS ? '.cmd' : '.sh'));
    const [master] = await Promise.all(scripts.map((name) => type(join('by-hand', name))));
    expect(master).to.include('epsilon-agreement').and.include('All 3 nodes joined');
  });

  long('runs the Mocha example', async () => {
    await type('node node_modules/mocha/bin/mocha.js examples/cluster.test.mjs');
  });

  long('plots a sweep', async () => {
    await type(`${CLI} run examples/papers/resilience.yaml --set sweep.repeat=1 --out sweep`);
    await type(`${CLI} report sweep --to svg --y rounds --out sweep.svg`);
    expect(read('sweep.svg')).to.include('<path');
  });

  long('finds a bug with sim, and checks its fix with explore', async () => {
    await paste(await type(`${CLI} sim examples/average/average.yaml --seed 1`, [1]), [1]);
    await type(`${CLI} explore examples/average/average-fixed.yaml`);
  });

  long('pauses, partitions, and restarts a TypeScript protocol over TCP', async () => {
    writeFileSync(join(cwd, 'idle.ts'), 'export default { message(): void {} };');
    const schedule = ['pause', 'partition', 'restart'].map((fault, i) => ({
      fault,
      nodes: ['n1'],
      atMs: 100 + 200 * i,
      forMs: 100,
    }));
    const experiment = `{experiment: protocol, nodes: {count: 3}, protocol: {file: idle.ts, f: 1, settleMs: 50}, faults: ${JSON.stringify({ schedule })}}`;
    writeFileSync(join(cwd, 'idle.yaml'), experiment);
    expect(await type(`${CLI} run idle.yaml`)).to.match(/✓ +no-errors/);
  });

  it('checks a challenge and a Glomers script', async () => {
    await type(`${CLI} challenge hello examples/challenges/1-hello/solution.mjs --seed 1`);
    writeFileSync(join(cwd, 'echo.mjs'), read('examples/glomers/echo-ten-lines.mjs'), {
      mode: 0o755,
    });
    await type(`${CLI} ${ECHO} echo.mjs`);
  });

  for (const command of [
    'run examples/protocol/maximum.yaml --engine tcp',
    'sim examples/protocol/maximum.yaml',
    'challenge hello examples/challenges/1-hello/solution.py',
    `${ECHO} config.yaml`,
    'grade hello examples/challenges/1-hello/solution.mjs',
    `${ECHO} examples/glomers/echo-ten-lines.mjs --nemesis pause`,
  ])
    it(`refuses this on Windows, and names WSL: ${command}`, async () => {
      const output = await type(`${AS_WINDOWS} ${command}`, [2]);
      expect(output)
        .to.include('WSL')
        .and.not.match(/PASS|FAIL|UNKNOWN|valid/);
    });
});
